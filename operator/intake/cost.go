package intake

import (
	"bytes"
	"encoding/binary"
	"net/http"
	"reflect"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// decodingCost estimates how many bytes of memory are needed to decode a request.
func decodingCost(r *http.Request, content []byte) int64 {
	if isGRPC(r) {
		return protobufCost(r.URL.Path, content[min(grpcPrefixLength, len(content)):])
	}
	return jsonCost(content)
}

// jsonCost returns an upper bound on the memory that decoding a JSON document needs. Each JSON
// object becomes a map with at least eight slots, and each slot holds an interface that points to a
// value.
func jsonCost(content []byte) int64 {
	const (
		bytesPerObject = 400
		bytesPerArray  = 128
		bytesPerValue  = 64
	)

	count := func(c byte) int64 { return int64(bytes.Count(content, []byte{c})) }
	return 3*int64(len(content)) + bytesPerObject*count('{') + bytesPerArray*count('[') + bytesPerValue*count(',')
}

// grpcPrefixLength is the length of a gRPC message's prefix: a compression flag and the message's length.
const grpcPrefixLength = 5

func isGRPC(r *http.Request) bool {
	return strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc")
}

// decompressGRPC decompresses the single message of a gRPC request and returns the resulting body. It
// returns a malformed body unchanged, so that the gRPC server rejects the body.
func (r *countedRequest) decompressGRPC(from *http.Request, content []byte, limit int64) ([]byte, error) {
	if len(content) < grpcPrefixLength {
		return content, nil
	}

	isGzipped := content[0] == 1 && from.Header.Get("Grpc-Encoding") == "gzip"
	declaredLength := int64(binary.BigEndian.Uint32(content[1:]))
	if !isGzipped || declaredLength != int64(len(content)-grpcPrefixLength) {
		return content, nil
	}

	plain, err := r.decompress(content[grpcPrefixLength:], limit)
	if err != nil {
		return nil, err
	}

	from.Header.Del("Grpc-Encoding")
	framed := make([]byte, 1, grpcPrefixLength+len(plain)) // the compression flag is 0
	framed = binary.BigEndian.AppendUint32(framed, uint32(len(plain)))
	return append(framed, plain...), nil
}

// protobufCost estimates the memory needed to decode the request of a gRPC method. The path has the form
// /package.Service/Method. The result is 0 for an unknown method.
func protobufCost(path string, message []byte) int64 {
	name, method, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	d, _ := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(name)) // d is nil for an unknown service.
	if service, ok := d.(protoreflect.ServiceDescriptor); ok {
		if m := service.Methods().ByName(protoreflect.Name(method)); m != nil {
			const depth = 0
			return 2*int64(len(message)) + messageCost(m.Input(), message, depth)
		}
	}
	return 0
}

// messageCost returns the memory that a decoded message needs. It adds up the message's struct and
// each occurrence of a field, and returns early if the total exceeds maxCost.
func messageCost(m protoreflect.MessageDescriptor, message []byte, depth int) int64 {
	cost := int64(512) // assumed size of an unknown message type
	if t, err := protoregistry.GlobalTypes.FindMessageByName(m.FullName()); err == nil {
		cost = int64(reflect.TypeOf(t.Zero().Interface()).Elem().Size())
	}

	for len(message) > 0 && cost <= maxCost && depth < protowire.DefaultRecursionLimit {
		fieldNumber, wireType, tagSize := protowire.ConsumeTag(message)
		if tagSize < 0 {
			break // The decoder rejects the message here, so the rest costs nothing.
		}

		valueSize := protowire.ConsumeFieldValue(fieldNumber, wireType, message[tagSize:])
		if valueSize < 0 {
			break
		}

		value, _ := protowire.ConsumeBytes(message[tagSize:]) // used only for BytesType
		field := m.Fields().ByNumber(fieldNumber)
		if field != nil && (field.IsList() || field.ContainingOneof() != nil) {
			cost += 32 // a slot in a growing slice, or the value behind an interface
		}

		switch {
		case field == nil:
			cost += 2 * int64(tagSize+valueSize) // unknown fields are kept as bytes
		case wireType == protowire.BytesType && field.Message() != nil:
			cost += messageCost(field.Message(), value, depth+1)
		case wireType == protowire.BytesType && field.IsPacked():
			cost += 8 * int64(len(value)) // In the worst case, each byte decodes to a 64-bit number.
		case wireType == protowire.BytesType:
			cost += int64(len(value))
		}

		message = message[tagSize+valueSize:]
	}

	return cost
}
