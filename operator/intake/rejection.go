package intake

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
)

func errBusy() error {
	return &Refusal{
		Status: http.StatusServiceUnavailable,
		Reason: "busy",
		Retry:  maxMemoryWait,
		Err:    errors.New("the operator is handling too many requests and has no memory for another; try again later"),
	}
}

func errTooLarge(limit int64) error {
	return &Refusal{
		Status: http.StatusRequestEntityTooLarge,
		Reason: "too_large",
		Err:    fmt.Errorf("the body is larger than %d bytes; send fewer events at once", limit),
	}
}

func errTooMany() error {
	return &Refusal{
		Status: http.StatusRequestEntityTooLarge,
		Reason: "too_large",
		Err:    errors.New("the body contains too many values; send fewer events at once"),
	}
}

func (g *Guard) rejectRequest(w http.ResponseWriter, r *http.Request, err error) {
	markForEviction(r)
	refusal := g.Note(r, endpointOf(r), err)
	if isGRPC(r) {
		respondGRPC(w, refusal)
	} else {
		refusal.Write(w)
	}
}

// respondGRPC writes the status to the headers, as in a gRPC response without a message.
func respondGRPC(w http.ResponseWriter, r *Refusal) {
	header := w.Header()
	defer w.WriteHeader(http.StatusOK)

	code := codes.InvalidArgument
	switch r.Status {
	case http.StatusUnauthorized:
		code = codes.Unauthenticated
	case http.StatusRequestEntityTooLarge:
		code = codes.ResourceExhausted
	case http.StatusRequestTimeout:
		code = codes.DeadlineExceeded
	case http.StatusServiceUnavailable:
		code = codes.Unavailable
		if r.Reason == "busy" {
			code = codes.ResourceExhausted
		}
	}

	header.Set("Content-Type", "application/grpc")
	header.Set("Grpc-Status", strconv.Itoa(int(code)))
	header.Set("Grpc-Message", url.PathEscape(r.Error()))
	if r.Retry == 0 {
		return
	}

	// Add RetryInfo, because OTLP senders retry RESOURCE_EXHAUSTED only if the status contains it.
	detailed, err := status.New(code, r.Error()).WithDetails(&errdetails.RetryInfo{RetryDelay: durationpb.New(r.Retry)})
	if err != nil {
		return
	}
	if content, err := proto.Marshal(detailed.Proto()); err == nil {
		header.Set("Grpc-Status-Details-Bin", base64.RawStdEncoding.EncodeToString(content))
	}
}
