package store

import (
	"context"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"
)

// dialStagger is how long a connection waits for one address before it also tries the next (RFC 8305).
const dialStagger = 300 * time.Millisecond

type lookupFunc func(ctx context.Context, host string) ([]string, error)

// endpoint is an address of the cluster: a member, a balancer, or a name whose IP addresses may change.
type endpoint struct {
	address string
	next    *endpoint
	lookup  lookupFunc
	link    *link // The link for new attempts, if any. Guarded by linkPool.mu.

	mu     sync.Mutex
	last   string               // The IP address of the newest connection.
	failed map[string]time.Time // When the client last left each IP address that the name has.
}

// proxied reports whether gRPC connects through HTTPS_PROXY, which then looks the name up.
func (e *endpoint) proxied() bool {
	proxy, err := http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: e.address}})
	return proxy != nil || err != nil
}

func (e *endpoint) avoid(ip string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if _, known := e.failed[ip]; known {
		e.failed[ip] = time.Now()
	}
}

// order sorts IP addresses by their last failure. Among equals, the one in use comes first, and the others at random.
func (e *endpoint) order(ips []string) {
	rand.Shuffle(len(ips), func(i, j int) { ips[i], ips[j] = ips[j], ips[i] })
	e.mu.Lock()
	defer e.mu.Unlock()
	failed := map[string]time.Time{}
	for i, ip := range ips {
		if failed[ip] = e.failed[ip]; ip == e.last {
			ips[0], ips[i] = ips[i], ips[0]
		}
	}
	e.failed = failed
	slices.SortStableFunc(ips, func(a, b string) int { return failed[a].Compare(failed[b]) })
}

type dialResult struct {
	conn net.Conn
	ip   string
	err  error
}

// dial looks the name up, and connects to the first of its IP addresses that accepts.
func (e *endpoint) dial(ctx context.Context) (result dialResult) {
	host, port, _ := net.SplitHostPort(e.address)
	ips, err := e.lookup(ctx, host)
	if err != nil {
		return dialResult{err: err}
	}
	e.order(ips)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan dialResult, len(ips))
	for running := 0; running > 0 || len(ips) > 0; {
		var stagger <-chan time.Time
		if len(ips) > 0 {
			go func(ip string) {
				conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", net.JoinHostPort(ip, port))
				results <- dialResult{conn, ip, err}
			}(ips[0])
			running, ips, stagger = running+1, ips[1:], time.After(dialStagger)
		}
		select {
		case <-stagger:
		case next := <-results:
			if running--; result.conn == nil {
				result = next
			} else if next.conn != nil {
				next.conn.Close()
			}
		}
		if result.conn != nil {
			ips = nil
			cancel()
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.last = result.ip
	return result
}
