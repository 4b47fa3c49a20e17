package delay

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// asServer is the environment variable that makes the test binary run the gRPC server.
const asServer = "KERNEL_GOSSIP_TEST_SERVER"

func TestMain(m *testing.M) {
	if os.Getenv(asServer) == "" {
		os.Exit(m.Run())
	}
	panic(serve())
}

// certificate returns the standard library's TLS test certificate, which is valid for the loopback
// address.
func certificate() (tls.Certificate, *x509.Certificate) {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	return s.TLS.Certificates[0], s.Certificate()
}

// serve runs a gRPC server and prints its address. The server's only method computes for the
// requested number of steps.
func serve() error {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return err
	}
	cert, _ := certificate()
	s := grpc.NewServer(grpc.Creds(credentials.NewServerTLSFromCert(&cert)))
	s.RegisterService(&grpc.ServiceDesc{ServiceName: "Load", Methods: []grpc.MethodDesc{{
		MethodName: "Compute",
		Handler: func(_ any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			var steps wrapperspb.Int64Value
			err := decode(&steps)
			compute(steps.GetValue())
			return &steps, err
		},
	}}}, nil)
	fmt.Println(l.Addr())
	return s.Serve(l)
}

// compute uses CPU time without making system calls. It does not read the thread's clock, because
// the kernel would then throttle it more precisely than it throttles real programs.
func compute(steps int64) {
	x := steps
	for range steps {
		x = x*6364136223846793005 + 1442695040888963407
	}
	new(atomic.Int64).Store(x)
}

// stepsPerMillisecond returns the speed of compute on this machine.
func stepsPerMillisecond() float64 {
	const steps = 1_000_000
	fastest := time.Hour
	for range 50 {
		began := time.Now()
		compute(steps)
		fastest = min(fastest, time.Since(began))
	}
	return steps / (1000 * fastest.Seconds())
}

// preferredGroup creates a cgroup with a high CPU weight, so that other work on the machine hardly
// delays it.
func preferredGroup(t *testing.T) *throttled.Group {
	t.Helper()
	g, err := throttled.Make(fmt.Sprintf("kernel-gossip-delay-%d-%d", os.Getpid(), time.Now().UnixNano()))
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, g.Close()) })
	require.NoError(t, g.Prefer())
	return g
}

// startServer runs the server in a cgroup, and returns the one connection that all calls share.
func startServer(t *testing.T, g *throttled.Group) *grpc.ClientConn {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	output, input, err := os.Pipe()
	require.NoError(t, err)
	defer output.Close()
	cmd := exec.Command(self)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), asServer+"=1", "GOMAXPROCS=2"), input, os.Stderr
	require.NoError(t, g.Run(cmd))
	require.NoError(t, input.Close())
	address, err := bufio.NewReader(output).ReadString('\n')
	require.NoError(t, err)
	_, cert := certificate()
	roots := x509.NewCertPool()
	roots.AddCert(cert)
	conn, err := grpc.NewClient("passthrough:///"+strings.TrimSpace(address), grpc.WithNoProxy(), grpc.WithTransportCredentials(credentials.NewClientTLSFromCert(roots, "")))
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, conn.Close()) })
	return conn
}
