package store

import (
	"sync"
	"time"
)

// longestOutageWait limits every wait after an outage, and is the only limit for streams.
const longestOutageWait = 20 * time.Second

// outage detects that all members are unreachable, and makes the client wait for the first one that takes a connection
// again. A restarted cluster is busy with reconnects, and leaving the member would add one. The member may also hang,
// so each caller limits the wait with a maximum, which counts from the start of the wait.
type outage struct {
	mu          sync.Mutex
	unreachable map[*member]bool // Since the last attempt that had another result.
	awaited     *member
	since       time.Time
}

// record notes the result of an attempt: reached is false if the member could not be connected to.
func (o *outage) record(m *member, reached bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if reached {
		o.unreachable = nil
		return
	}
	if o.unreachable == nil {
		o.unreachable = map[*member]bool{}
	}
	o.unreachable[m] = true
}

// startWait starts to wait for m if all members were unreachable.
func (o *outage) startWait(m *member, members int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.unreachable) == members {
		delete(o.unreachable, m)
		o.awaited, o.since = m, time.Now()
	}
}

func (o *outage) endWait(m *member) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.awaited == m {
		o.awaited = nil
	}
}

// remaining returns how much longer a caller waits for m, or 0 if it does not.
func (o *outage) remaining(m *member, maxWait time.Duration) time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.awaited != m {
		return 0
	}
	return max(0, min(maxWait, longestOutageWait)-time.Since(o.since))
}
