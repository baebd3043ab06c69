// Package store is the Go client of Store: keys, watches, leases, locks, service discovery and configuration.
//
// A context bounds only the call that it is passed to. The watch, subscription, lease, lock or registration that a call
// returns lasts until you end it or close the client. All of them, and the client, are safe for concurrent use.
package store

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

// closeTimeout limits the time for which Close tries to revoke leases and to deregister instances.
const closeTimeout = 5 * time.Second

// Client is a client of one namespace of a cluster. An application needs only one.
type Client struct {
	namespace    string
	timeout      time.Duration
	serviceCache string
	caller       callerSettings
	instanceID   *defaultInstanceID
	log          *slog.Logger
	links        *linkPool
	operations   *sequencer
	revision     atomic.Int64              // The highest revision seen. Subscriptions never start from an older state.
	streams      atomic.Int64              // The number of running streams and subscriptions.
	waitedInVain atomic.Pointer[time.Time] // When the last start began that the cluster did not respond to.
	sweptCaches  sync.Map                  // The cache directories whose abandoned files have been removed.

	// Close has two phases. ctx ends first, which makes the goroutines release what they hold in the cluster. Calls
	// work until disconnected is closed.
	ctx          context.Context
	cancel       context.CancelCauseFunc
	disconnected chan struct{}
	closeOnce    sync.Once
	spawnMu      sync.Mutex // Orders goroutines.Add before the end of ctx.
	goroutines   sync.WaitGroup
}

// New creates a client from the STORE_* variables and the options, which override them. It connects on first use.
func New(options ...Option) (*Client, error) {
	s, err := loadSettings(options)
	if err != nil {
		return nil, err
	}
	c := &Client{
		namespace: s.namespace, timeout: s.timeout, serviceCache: s.serviceCache, log: s.log,
		links: newLinkPool(s), operations: newSequencer(), instanceID: newDefaultInstanceID(), disconnected: make(chan struct{}),
	}
	c.caller = s.caller.withDefaults()
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	if s.token.read != nil {
		c.spawn(c.followToken)
	}
	if s.token.read != nil || s.tls.files != nil || s.tls.certificateCanChange {
		c.spawn(c.followCredentials)
	}
	return c, nil
}

// Namespace returns the client's namespace, for requests through [Client.Conn].
func (c *Client) Namespace() string { return c.namespace }

// Format prints only the namespace. The other fields change concurrently, and lead to credentials.
func (c *Client) Format(out fmt.State, _ rune) { fmt.Fprintf(out, "store.Client(%s)", c.namespace) }

// Close ends all watches, subscriptions and calls, and stops the client's goroutines. It tries for up to five seconds to
// release the client's locks, leases and registrations, which otherwise expire. It does not wait for a configuration
// callback, so a callback may call it. The result is always nil.
func (c *Client) Close() error {
	c.closeOnce.Do(func() {
		c.spawnMu.Lock()
		c.cancel(closedError("client"))
		c.spawnMu.Unlock()
		disconnect := sync.OnceFunc(func() {
			close(c.disconnected)
			c.links.close()
		})
		timer := time.AfterFunc(closeTimeout, disconnect)
		c.goroutines.Wait()
		timer.Stop()
		disconnect()
	})
	return nil
}

// spawn runs f in a goroutine that Close waits for. It returns false if the client is closed.
func (c *Client) spawn(f func()) bool {
	c.spawnMu.Lock()
	defer c.spawnMu.Unlock()
	if c.ctx.Err() != nil {
		return false
	}
	c.goroutines.Go(f)
	return true
}

func (c *Client) observeRevision(revision int64) {
	for {
		seen := c.revision.Load()
		if revision <= seen || c.revision.CompareAndSwap(seen, revision) {
			return
		}
	}
}

func isClosed(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}
