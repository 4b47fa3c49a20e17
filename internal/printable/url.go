package printable

import (
	"errors"
	"net/url"
	"strings"
)

// URL removes the user, the password and the query from an address, because they can hold a key. The scheme is
// optional, as it is for kubectl.
func URL(address string) string {
	scheme := ""
	if before, after, found := strings.Cut(address, "://"); found {
		scheme = before + "://"
		address = after
	}

	address, _, _ = strings.Cut(address, "?")
	address, _, _ = strings.Cut(address, "#")
	authority, _, _ := strings.Cut(address, "/")

	return scheme + address[strings.LastIndex(authority, "@")+1:]
}

// RequestError applies URL to the address in an error of http.Client.Do. It returns other errors unchanged.
func RequestError(err error) error {
	failed, ok := errors.AsType[*url.Error](err)
	if !ok {
		return err
	}
	return &url.Error{Op: failed.Op, URL: URL(failed.URL), Err: failed.Err}
}
