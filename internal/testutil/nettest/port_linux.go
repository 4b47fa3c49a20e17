package nettest

import (
	"errors"
	"fmt"
	"syscall"
)

// reserve binds a socket that never listens and is never closed. Linux assigns a bound port to no
// other socket, but lets a server bind that port explicitly if both sockets set SO_REUSEADDR.
func reserve() (string, error) {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", err
	}

	port, err := bindAnyPort(socket)
	if err != nil {
		return "", errors.Join(err, syscall.Close(socket))
	}

	return fmt.Sprintf("127.0.0.1:%d", port), nil
}

func bindAnyPort(socket int) (port int, err error) {
	if err := syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return 0, err
	}
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return 0, err
	}

	address, err := syscall.Getsockname(socket)
	if err != nil {
		return 0, err
	}

	return address.(*syscall.SockaddrInet4).Port, nil
}
