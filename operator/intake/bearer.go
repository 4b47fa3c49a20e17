package intake

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"

	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/internal/input"
)

// Bearer compares the token of a request with the token in a file. The file is read for each
// request. All requests are rejected while the file can't be read.
type Bearer struct{ file input.TokenFile }

// ErrUnauthorized reports a missing or wrong token.
var ErrUnauthorized = errors.New(`the request needs the header "Authorization: Bearer <token>" with the operator's token`)

// NewBearer reads the token file. A missing or empty file is an error.
func NewBearer(path string) (*Bearer, error) {
	b := &Bearer{input.TokenFile(path)}
	_, err := b.file.Fetch(context.Background())
	return b, err
}

// Check verifies the value of an Authorization header or of the equivalent gRPC metadata. It
// returns ErrUnauthorized for a wrong token, and another error if the token file can't be read.
func (b *Bearer) Check(authorization string) error {
	token, err := b.file.Fetch(context.Background())
	if err != nil {
		return err
	}

	// The hashes have equal lengths, so the comparison does not reveal the token's length.
	want := sha256.Sum256([]byte(token))
	got := sha256.Sum256([]byte(identity.Token(authorization)))
	if subtle.ConstantTimeCompare(got[:], want[:]) != 1 {
		return ErrUnauthorized
	}

	return nil
}
