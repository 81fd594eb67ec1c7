// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Schemes of a storage path.
const (
	SchemeS3    = "s3"
	SchemeAzure = "azure"
	SchemeGCS   = "gs"
	SchemeLocal = "local"
	SchemeNFS   = "nfs"
)

const (
	lowerCaseAndDigits = "abcdefghijklmnopqrstuvwxyz0123456789"
	pathPunctuation    = "._-+=@"
	pathCharacters     = lowerCaseAndDigits + "ABCDEFGHIJKLMNOPQRSTUVWXYZ" + pathPunctuation

	minBucketName    = 3
	maxBucketName    = 63
	maxDirectoryName = 255
)

// Location is a parsed storage path.
type Location struct {
	// Scheme is one of the constants above.
	Scheme string
	// Host is the bucket, the container, the PVC or the NFS server. An IPv6 address keeps its brackets.
	Host string
	// Path has no leading or trailing slash, and may be empty.
	Path string
}

// ParseLocation parses a storage path.
func ParseLocation(path string) (Location, error) {
	scheme, rest, found := strings.Cut(path, "://")
	if !found {
		scheme = ""
	}
	host, directory, _ := strings.Cut(strings.TrimSuffix(rest, "/"), "/")
	err := checkHost(scheme, host)
	if err == nil {
		err = checkDirectory(strings.TrimPrefix(rest, host))
	}
	if err != nil {
		return Location{}, fmt.Errorf("invalid storage path %q: %w", path, err)
	}
	return Location{Scheme: scheme, Host: host, Path: directory}, nil
}

// String returns the storage path without a trailing slash.
func (l Location) String() string {
	return strings.TrimSuffix(l.Scheme+"://"+l.Host+"/"+l.Path, "/")
}

// SamePath reports whether two valid storage paths name the same location.
func SamePath(a, b mysqlv1.StoragePath) bool {
	return strings.TrimSuffix(string(a), "/") == strings.TrimSuffix(string(b), "/")
}

var (
	containerName = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`)
	gcsBucketName = regexp.MustCompile(`^[a-z0-9][-_.a-z0-9]{1,220}[a-z0-9]$`)
)

func checkBucket(scheme, name string) error {
	fits := len(name) >= minBucketName && len(name) <= maxBucketName
	switch {
	case scheme == SchemeS3 && (!fits || len(validation.IsDNS1123Subdomain(name)) > 0):
		return fmt.Errorf("%q is not a bucket name; use 3 to 63 lower-case letters, digits, dots and dashes, "+
			"and set the endpoint as AWS_ENDPOINT_URL in the S3 Secret", name)
	case scheme == SchemeAzure && (!fits || !containerName.MatchString(name)):
		return fmt.Errorf("%q is not a container name; use 3 to 63 lower-case letters, digits and single dashes, "+
			"and set the account as AZURE_STORAGE_ACCOUNT in the Azure Secret", name)
	case scheme == SchemeGCS && !gcsBucketName.MatchString(name):
		return fmt.Errorf("%q is not a bucket name; use at least 3 lower-case letters, digits, dots, dashes and "+
			"underscores", name)
	}
	return nil
}

func checkHost(scheme, host string) error {
	isDNSName := len(validation.IsDNS1123Subdomain(host)) == 0
	switch scheme {
	case SchemeS3, SchemeAzure, SchemeGCS:
		return checkBucket(scheme, host)
	case SchemeLocal:
		if !isDNSName {
			return fmt.Errorf("%q is not a PVC name; write local://PVC/PATH", host)
		}
	case SchemeNFS:
		if !isDNSName && !isBracketedIPv6(host) {
			return fmt.Errorf("%q is not a lower-case host name or an IP address; write nfs://SERVER/PATH", host)
		}
	default:
		return errors.New("write s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, gs://BUCKET/PREFIX, " +
			"local://PVC/PATH or nfs://SERVER/PATH")
	}
	return nil
}

func isBracketedIPv6(host string) bool {
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil && address.Is6() && address.Zone() == "" && host == "["+strings.Trim(host, "[]")+"]"
}

// checkDirectory checks what follows the host, including the leading slash.
func checkDirectory(directory string) error {
	for _, name := range strings.Split(strings.TrimSuffix(directory, "/"), "/")[1:] {
		switch {
		case name == "":
			return errors.New("remove the repeated slash")
		case name == "." || name == "..":
			return fmt.Errorf("%q is not allowed as a directory name", name)
		case len(name) > maxDirectoryName:
			return fmt.Errorf("a directory name is longer than %d characters", maxDirectoryName)
		case strings.Trim(name, pathCharacters) != "":
			return fmt.Errorf("the directory name %q may contain only letters, digits and %s", name, pathPunctuation)
		}
	}
	return nil
}

// IsShared reports whether a storage path is valid and can be read from another Kubernetes cluster.
func IsShared(path mysqlv1.StoragePath) bool {
	location, err := ParseLocation(string(path))
	return err == nil && location.Scheme != SchemeLocal
}
