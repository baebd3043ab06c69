package store

import (
	"context"
	"errors"
	"net"

	"google.golang.org/grpc/credentials"
)

// plaintext is a transport without TLS that recognizes the refusal of a member that requires TLS. By itself, grpc-go
// hides the reason, and reconnects without backoff.
type plaintext struct {
	credentials.TransportCredentials
}

func (p plaintext) Clone() credentials.TransportCredentials { return p }

func (p plaintext) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return p.TransportCredentials.ClientHandshake(ctx, authority, &plaintextConn{Conn: raw})
}

type plaintextConn struct {
	net.Conn
	checked bool
}

func (c *plaintextConn) Read(buffer []byte) (int, error) {
	n, err := c.Conn.Read(buffer)
	if !c.checked && requiresTLS(buffer[:n]) {
		return 0, errors.New("the member accepts only TLS")
	}
	c.checked = true
	return n, err
}

// requiresTLS matches an empty SETTINGS frame, followed by GOAWAY with INADEQUATE_SECURITY (RFC 9113, 6.5 and 6.8).
func requiresTLS(first []byte) bool {
	const emptySettings, goAway, inadequateSecurity = "\x00\x00\x00\x04", 7, "\x00\x00\x00\x0c"
	return len(first) >= 26 && string(first[:4]) == emptySettings && first[12] == goAway && string(first[22:26]) == inadequateSecurity
}
