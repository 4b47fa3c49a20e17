// Package nettest gives tests of HTTP clients and servers in-memory connections, reserved ports and a proxy.
package nettest
