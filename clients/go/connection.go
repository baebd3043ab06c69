package store

import (
	"context"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// connection is a gRPC connection to a member that connects only when a call needs it. A grpc.ClientConn that has failed
// keeps reconnecting in the background, so every client would connect to every member of a restarted cluster. This type
// replaces it instead.
type connection struct {
	dial    func() (*grpc.ClientConn, error)
	reached func(bool) // Gets false for a call that could not connect, and true for any other.

	mu      sync.Mutex
	current *grpc.ClientConn
	// The calls in flight on each open ClientConn. A replaced one is closed after its last call, because a member that
	// shuts down refuses connections, but completes its calls.
	users  map[*grpc.ClientConn]int
	closed bool
}

func newConnection(dial func() (*grpc.ClientConn, error), reached func(bool)) *connection {
	return &connection{dial: dial, reached: reached, users: map[*grpc.ClientConn]int{}}
}

// prepare checks the address, without connecting.
func (c *connection) prepare() error {
	conn, err := c.acquire()
	if err == nil {
		c.release(conn, false)
	}
	return err
}

func (c *connection) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	conn, err := c.acquire()
	if err != nil {
		return err
	}
	var remote peer.Peer
	err = conn.Invoke(ctx, method, request, reply, append(slices.Clip(options), grpc.Peer(&remote))...)
	c.release(conn, remote.Addr == nil && couldNotConnect(conn, err))
	return err
}

func (c *connection) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	conn, err := c.acquire()
	if err != nil {
		return nil, err
	}
	stream, err := conn.NewStream(ctx, desc, method, options...)
	c.release(conn, couldNotConnect(conn, err))
	return stream, err
}

// couldNotConnect examines a call that was not sent. gRPC may fail the call before it reports TransientFailure.
func couldNotConnect(conn *grpc.ClientConn, err error) bool {
	return status.Code(err) == codes.Unavailable && conn.GetState() != connectivity.Ready
}

func (c *connection) acquire() (*grpc.ClientConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil {
		conn, err := c.dial()
		if err != nil {
			return nil, err
		}
		if c.current = conn; c.closed {
			conn.Close() // Calls then fail as on the connections that the client has closed.
		}
	}
	c.users[c.current]++
	return c.current, nil
}

func (c *connection) release(conn *grpc.ClientConn, failed bool) {
	c.mu.Lock()
	if conn == c.current {
		c.reached(!failed)
		if failed {
			c.current = nil
		}
	}
	c.users[conn]--
	unused := conn != c.current && c.users[conn] == 0
	if unused {
		delete(c.users, conn)
	}
	c.mu.Unlock()
	if unused {
		conn.Close()
	}
}

// shutDown returns the open ClientConns, which the caller must close. No other will connect.
func (c *connection) shutDown() (open []*grpc.ClientConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for conn := range c.users {
		open = append(open, conn)
	}
	return open
}
