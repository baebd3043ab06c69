package store

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/grpc"
)

const (
	// longestOutageWait limits every wait after an outage, and is the only limit for streams.
	longestOutageWait = 20 * time.Second
	// A link that responds, but with errors or slowly, is replaced at a limited rate. An election or an overload would
	// otherwise cause a storm of connections.
	replacementBurst    = 4
	replacementInterval = 5 * time.Second
	// For this long after a late response, a timeout counts as a slow cluster, and not as a member that hangs.
	slowPeriod = 10 * time.Second
)

var errUnresponsive = errorf(codeDeadline, "no response in time")

// linkPool chooses the link for each attempt. Its endpoints form a ring, and it uses the current one until that fails.
// An endpoint may lead to any member, so nothing here depends on their number.
//
// Once all endpoints were unreachable, the client waits for the first link that connects. A restarted cluster is busy
// with reconnects, and leaving the link would add one. The member may also hang, so each caller limits the wait.
type linkPool struct {
	endpoints   []*endpoint
	tls         *tlsSource
	token       *tokenSource
	dialOptions []grpc.DialOption

	mu          sync.Mutex
	current     *endpoint
	open        map[*link]bool
	unreachable map[*endpoint]bool // Since the last attempt that had another result.
	refilledAt  time.Time          // When all of replacementBurst is available again.
	lastSuccess time.Time
	slowUntil   time.Time
	closed      bool
}

func newLinkPool(s *settings) *linkPool {
	p := &linkPool{tls: s.tls, token: s.token, dialOptions: s.dialOptions, open: map[*link]bool{}, unreachable: map[*endpoint]bool{}}
	for _, address := range s.endpoints {
		p.endpoints = append(p.endpoints, &endpoint{address: address, lookup: s.lookup})
	}
	for i, e := range p.endpoints {
		e.next = p.endpoints[(i+1)%len(p.endpoints)]
	}
	p.current = p.endpoints[rand.N(len(p.endpoints))] // The clients of a fleet then spread over the members.
	return p
}

// acquire returns the link for an attempt. The caller must release it. Even a link on which other calls succeed is
// replaced if the previous attempt has failed on it, because its two connections may lead to different members.
func (p *linkPool) acquire(failed *link) (*link, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.current
	if e.link != nil && (e.link.suspect || e.link == failed && failed.awaitedSince.IsZero()) && p.mayReplace() {
		p.retire(e.link)
	}
	if e.link == nil {
		l, err := p.add(e)
		if err != nil {
			return nil, err
		}
		if e.link = l; len(p.unreachable) == len(p.endpoints) {
			delete(p.unreachable, e)
			l.awaitedSince = time.Now()
		}
	}
	e.link.users++
	return e.link, nil
}

// add opens a link. The caller holds mu.
func (p *linkPool) add(e *endpoint) (*link, error) {
	if p.closed {
		return nil, closedError("client")
	}
	p.tls.reload()
	l := p.newLink(e)
	p.open[l] = true
	return l, nil
}

// share adds a user to a link that the caller has acquired.
func (p *linkPool) share(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l.users++
}

func (p *linkPool) release(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l.users--
	p.closeIfUnused(l)
}

// retire keeps new attempts off a link. The caller holds mu.
func (p *linkPool) retire(l *link) {
	if l.endpoint.link == l {
		l.endpoint.link = nil
	}
	p.closeIfUnused(l)
}

func (p *linkPool) closeIfUnused(l *link) {
	if l.users == 0 && l.endpoint.link != l && p.open[l] {
		delete(p.open, l)
		go l.close() // Closing a connection to an unresponsive member can take seconds.
	}
}

func (p *linkPool) mayReplace() bool {
	now := time.Now()
	debt := max(0, p.refilledAt.Sub(now))
	if debt > (replacementBurst-1)*replacementInterval {
		return false
	}
	p.refilledAt = now.Add(debt + replacementInterval)
	return true
}

// reached notes whether a link could connect. If not, the client leaves it.
func (p *linkPool) reached(l *link, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case l.endpoint.link != l:
	case ok:
		clear(p.unreachable)
	default:
		p.unreachable[l.endpoint] = true
		p.advance(l)
		p.retire(l)
	}
}

// succeeded notes a response, and returns the context that ends when the link's streams must move.
func (p *linkPool) succeeded(l *link, late bool) context.Context {
	now := time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	l.lastSuccess, l.timingOutSince, l.suspect = now, time.Time{}, false
	p.lastSuccess = now
	clear(p.unreachable)
	if late {
		p.slowUntil = now.Add(slowPeriod)
		if context.Cause(l.staying) == errUnresponsive {
			l.staying, l.move = context.WithCancelCause(context.Background())
		}
	}
	return l.staying
}

func (p *linkPool) respondedSince(t time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lastSuccess.After(t)
}

// moved returns a channel that is closed when the link's streams must move.
func (p *linkPool) moved(l *link) <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return l.staying.Done()
}

// advance moves on from a link that has failed. Attempts that fail together move only once. The caller holds mu.
func (p *linkPool) advance(l *link) {
	l.awaitedSince = time.Time{}
	if l.endpoint.link != l {
		return
	}
	if ip := l.ip.Load(); ip != nil {
		l.endpoint.avoid(*ip)
	}
	if p.current == l.endpoint {
		p.current = l.endpoint.next
	}
}

// failed leaves a link after an error that another member might not have, unless the caller still waits for it.
func (p *linkPool) failed(l *link, code Code, maxWait time.Duration) {
	if !code.memberFault() || code.starting() && p.outageWait(l, maxWait) > 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.advance(l)
	l.suspect = true
}

// timedOut handles an attempt that has had no response since it began. One short deadline proves nothing, so a link is
// left only when its attempts have been timing out for the given time.
func (p *linkPool) timedOut(l *link, began time.Time, limit time.Duration) {
	now := time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.timingOutSince.IsZero() || began.Before(l.timingOutSince) {
		l.timingOutSince = began
	}
	if now.Sub(l.timingOutSince) < limit-minRetryTime {
		return
	}
	p.advance(l)
	if now.Before(p.slowUntil) || now.Sub(l.lastSuccess) < limit/2 {
		l.suspect = true
		return
	}
	l.move(errUnresponsive)
	p.retire(l)
}

// skip moves on to the next endpoint, and lets the link go on connecting.
func (p *linkPool) skip(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.advance(l)
}

// outageWait returns how much longer a caller waits for a link after an outage, or 0 if it does not.
func (p *linkPool) outageWait(l *link, maxWait time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.awaitedSince.IsZero() {
		return 0
	}
	return max(0, min(maxWait, longestOutageWait)-time.Since(l.awaitedSince))
}

func (p *linkPool) close() {
	var closing sync.WaitGroup
	p.mu.Lock()
	p.closed = true
	for l := range p.open {
		closing.Go(l.close)
	}
	p.mu.Unlock()
	closing.Wait()
}
