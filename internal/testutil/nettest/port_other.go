//go:build !linux

package nettest

import "net"

// reserve only finds an unused port, because other systems let no server bind a reserved port.
func reserve() (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}

	return listener.Addr().String(), listener.Close()
}
