# SPDX-License-Identifier: Apache-2.0
"""MkDocs hooks that adapt pages which are written for GitHub."""

import posixpath
import re

PARENT_LINK = re.compile(r"\]\((\.\./[^)\s]+)\)")
FENCE_OR_LIST_ITEM = re.compile(r"^```(?s:.*?)^```|^(?P<marker>[*-] |\d\. ).*\n(?:\n*  .*\n)*", re.MULTILINE)


def on_page_markdown(markdown, page, config, **_):
    def link_to_repository(match):
        """The site has only docs/, so a link to another file would be broken."""
        target = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), match[1]))
        return match[0] if target.startswith("docs/") else f"]({config['extra']['source_url']}/{target})"    # The API reference has lists directly below a label, which Python-Markdown would join into one paragraph.
    markdown = markdown.replace(":_\n- ", ":_\n\n- ")
    return FENCE_OR_LIST_ITEM.sub(indent_list_item, PARENT_LINK.sub(link_to_repository, markdown))


def indent_list_item(match):
    """Python-Markdown ends a list at a block that has fewer than four spaces, and would number the next step 1."""
    if not match["marker"]:
        return match[0]
    item = match[0].replace("\n" + " " * len(match["marker"]), "\n    ")
    return item + "\n" if "\n\n" in item else item
