// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
)

// tarBlock is the unit of a tar stream. Two empty blocks end it.
const tarBlock = 512

// Archive is the tar stream of a stopped server's data directory: a head, and then a section for each separate file.
// A section begins with the content of its file, so an offset in the file is the same offset in the section. The
// file's header ends what precedes it.
type Archive struct {
	directory string
	// separate has the files that the head omits, and headEnd is what follows its last file.
	separate map[string]fs.FileInfo
	headEnd  []byte
	sections []*io.SectionReader
	size     int64
}

// NewArchive lists a directory. The section of a separate file that does not exist is empty.
func NewArchive(directory string, separate []string) (*Archive, error) {
	a := &Archive{directory: directory, separate: map[string]fs.FileInfo{}, sections: make([]*io.SectionReader, len(separate))}
	for _, name := range separate {
		a.separate[name] = nil
	}
	err := walk(directory, func(name string, info fs.FileInfo) error {
		if !info.Mode().IsRegular() {
			return nil
		}
		if _, wanted := a.separate[name]; wanted {
			a.separate[name] = info
		}
		a.size += info.Size()
		return nil
	})
	if err == nil {
		err = a.linkSections(separate)
	}
	if err != nil {
		return nil, fmt.Errorf("list the data directory: %w", err)
	}
	return a, nil
}

func (a *Archive) linkSections(separate []string) error {
	next := make([]byte, 2*tarBlock)
	for i, name := range slices.Backward(separate) {
		info := a.separate[name]
		if info == nil {
			a.sections[i] = io.NewSectionReader(bytes.NewReader(nil), 0, 0)
			continue
		}
		padding := make([]byte, -info.Size()&(tarBlock-1))
		s := section{directory: a.directory, name: name, size: info.Size(), end: slices.Concat(padding, next)}
		a.sections[i] = io.NewSectionReader(s, 0, s.size+int64(len(s.end)))
		var header bytes.Buffer
		if err := writeHeader(tar.NewWriter(&header), name, info); err != nil {
			return err
		}
		next = header.Bytes()
	}
	a.headEnd = next
	return nil
}

// Size returns the number of bytes in the files.
func (a *Archive) Size() int64 { return a.size }

// Sections returns what follows the head, in the order of the separate files.
func (a *Archive) Sections() []*io.SectionReader { return a.sections }

// WriteHead writes all directories, and the files that are not separate.
func (a *Archive) WriteHead(to io.Writer) error {
	archive, buffer := tar.NewWriter(to), make([]byte, copyBuffer)
	err := walk(a.directory, func(name string, info fs.FileInfo) error {
		if a.separate[name] != nil {
			return nil
		}
		if err := writeHeader(archive, name, info); err != nil || info.IsDir() {
			return err
		}
		file, err := os.OpenInRoot(a.directory, name)
		if err != nil {
			return err
		}
		_, err = io.CopyBuffer(archive, io.LimitReader(file, info.Size()), buffer)
		return errors.Join(err, file.Close())
	})
	if err == nil {
		err = archive.Flush()
	}
	if err == nil {
		_, err = to.Write(a.headEnd)
	}
	if err != nil {
		return fmt.Errorf("pack the data directory: %w", err)
	}
	return nil
}

func writeHeader(to *tar.Writer, name string, info fs.FileInfo) error {
	header := &tar.Header{Name: name, Mode: 0o640, Size: info.Size(), ModTime: info.ModTime(), Typeflag: tar.TypeReg}
	if info.IsDir() {
		header.Name, header.Mode, header.Size, header.Typeflag = name+"/", 0o750, 0, tar.TypeDir
	} else if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", name)
	}
	return to.WriteHeader(header)
}

// section is the content of a file, and then end.
type section struct {
	directory, name string
	size            int64
	end             []byte
}

// ReadAt relies on io.SectionReader for its bounds.
func (s section) ReadAt(p []byte, offset int64) (int, error) {
	inFile := min(max(s.size-offset, 0), int64(len(p)))
	if err := ReadAt(s.directory, s.name, p[:inFile], offset); err != nil {
		return 0, err
	}
	copy(p[inFile:], s.end[max(offset-s.size, 0):])
	return len(p), nil
}

// ReadAt fills a buffer from a file of a data directory.
func ReadAt(directory, name string, into []byte, offset int64) error {
	file, err := os.OpenInRoot(directory, name)
	if err != nil {
		return err
	}
	if _, err = file.ReadAt(into, offset); errors.Is(err, io.EOF) {
		err = fmt.Errorf("read %s: %w", name, io.ErrUnexpectedEOF)
	}
	return errors.Join(err, file.Close())
}
