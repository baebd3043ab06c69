package store

import (
	"context"
	"time"
)

// credentialInterval is how often the client looks for changed credentials, also while it is idle.
const credentialInterval = time.Second

// credentialCanChange reports whether waiting can help after UNAUTHENTICATED. A token takes precedence over a certificate.
func (p *linkPool) credentialCanChange() bool {
	return p.token.read != nil || p.token.current().value == "" && p.tls.certificateCanChange
}

// replaced reports whether a credential that a member has refused has been replaced, so that a retry can succeed.
func (p *linkPool) replaced(ctx context.Context, l *link, used *loadedToken) bool {
	if used.value != "" {
		p.token.reload(ctx, used)
		for tries := 1; tries < refusedTokenReads && p.token.failure.Load() != nil && ctx.Err() == nil; tries++ {
			p.token.reload(ctx, used)
		}
		return p.token.current() != used
	}
	p.tls.reload()
	if l.tls == p.tls.current() && !l.presented.Load().due() {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	l.move(errRestart)
	p.retire(l)
	return true
}

// outdated returns the links whose credentials have changed. The caller holds mu.
func (p *linkPool) outdated() (links []*link) {
	for l := range p.open {
		if l.staying.Err() == nil && (l.token != p.token.current() || l.tls != p.tls.current() || l.presented.Load().due()) {
			links = append(links, l)
		}
	}
	return links
}

// rotate replaces outdated links, once a new one works. A certificate that the cluster does not accept yet, or a CA
// file that is ahead of the members, therefore breaks no connection. Each failure makes it try a further endpoint.
func (p *linkPool) rotate(ctx context.Context, failures int, timeout time.Duration) error {
	p.mu.Lock()
	outdated, e := p.outdated(), p.current
	if len(outdated) == 0 {
		p.mu.Unlock()
		return nil
	}
	for range failures % len(p.endpoints) {
		e = e.next
	}
	next, err := p.add(e)
	if err != nil {
		p.mu.Unlock()
		return err
	}
	next.users++
	p.mu.Unlock()
	defer p.release(next)
	if err := next.whoAmI(ctx, next.calls, next.token, timeout); err != nil {
		if ip := next.ip.Load(); ip != nil {
			e.avoid(*ip)
		}
		return next.explain(translate(err, true), next.token)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.link != nil {
		p.retire(e.link)
	}
	p.current, e.link = e, next
	for _, l := range outdated {
		l.move(errRestart)
		p.retire(l)
	}
	return nil
}

// followCredentials moves calls and streams to a new link when a certificate, a CA or the token has changed.
func (c *Client) followCredentials() {
	for failures := 0; c.sleep(c.ctx, credentialInterval*time.Duration(1+min(failures/5, 4))); {
		c.links.tls.reload()
		err := c.links.rotate(c.ctx, failures, patience(c.calls().perAttempt, 2*failures))
		if err == nil {
			failures = 0
		} else if failures++; failures%20 == 3 && c.ctx.Err() == nil {
			c.log.Warn("store: cannot connect with the new credentials; keeping the old connection", "error", err)
		}
	}
}

// followToken reads the token whenever that is due, so that calls need not.
func (c *Client) followToken() {
	t := c.links.token
	for failing := false; c.sleep(c.ctx, t.untilDue()); {
		if t.untilDue() > 0 {
			continue
		}
		ctx, cancel := context.WithTimeout(c.ctx, c.timeout)
		t.reload(ctx, t.current())
		cancel()
		err := t.failure.Load()
		if err != nil && !failing && c.ctx.Err() == nil {
			c.log.Warn("store: cannot renew the token; retrying", "error", err)
		}
		failing = err != nil
	}
}
