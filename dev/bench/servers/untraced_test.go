package servers

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"

	"golang.org/x/net/dns/dnsmessage"
)

// dial returns a connection that ends at the context's deadline.
func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}

	deadline, _ := ctx.Deadline()
	return conn, conn.SetDeadline(deadline)
}

// connectSidekiq returns a sender that enqueues a job of the requested size, and waits for its completion.
func connectSidekiq(address string) (sender, error) {
	return func(ctx context.Context, size string) error {
		conn, err := dial(ctx, "tcp", address)
		if err != nil {
			return err
		}
		defer conn.Close()

		id := rand.Text()
		invoice := fmt.Sprintf(`{"class":"Invoice","queue":"default","retry":false,"jid":%q,"args":[%s]}`, id, size)
		if _, err := fmt.Fprintf(conn, "LPUSH queue:default '%s'\r\nBLPOP %s 0\r\n", invoice, id); err != nil {
			return err
		}

		lines := bufio.NewScanner(conn)
		for lines.Scan() {
			if lines.Text() == "done" {
				return nil
			}
		}
		return cmp.Or(lines.Err(), io.ErrUnexpectedEOF)
	}, nil
}

const maxDNSBytes = 1232

// connectDNS returns a sender that asks for the signed address of a name over UDP, without retries.
func connectDNS(address string) (sender, error) {
	return func(ctx context.Context, name string) error {
		query, err := packQuery(name)
		if err != nil {
			return err
		}

		conn, err := dial(ctx, "udp", address)
		if err != nil {
			return err
		}
		defer conn.Close()

		if _, err := conn.Write(query); err != nil {
			return err
		}
		return readAnswer(conn)
	}, nil
}

func packQuery(name string) ([]byte, error) {
	const wantsSignatures = true
	options := dnsmessage.Resource{Body: &dnsmessage.OPTResource{}}
	if err := options.Header.SetEDNS0(maxDNSBytes, dnsmessage.RCodeSuccess, wantsSignatures); err != nil {
		return nil, err
	}

	query := dnsmessage.Message{
		Questions:   []dnsmessage.Question{{Name: dnsmessage.MustNewName(name), Type: dnsmessage.TypeA, Class: dnsmessage.ClassINET}},
		Additionals: []dnsmessage.Resource{options},
	}
	return query.Pack()
}

func readAnswer(conn net.Conn) error {
	answer := make([]byte, maxDNSBytes)
	n, err := conn.Read(answer)
	if err != nil {
		return err
	}

	header, err := new(dnsmessage.Parser).Start(answer[:n])
	if err == nil && header.RCode != dnsmessage.RCodeSuccess {
		return errors.New(header.RCode.String())
	}
	return err
}
