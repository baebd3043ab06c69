package store

import (
	"cmp"
	"context"
	"errors"
	"time"
)

const (
	minCampaignPause = 100 * time.Millisecond
	maxCampaignPause = 5 * time.Second
)

// LeaderFunc is the work of a leader. Its context ends when the leadership is lost, and it must then return.
type LeaderFunc func(context.Context, *Lock) error

// Lead takes part in an election until ctx ends, and runs work whenever this process is the leader. It resigns when work
// returns, and campaigns again: also after an error of work, a lost leadership, an outage or a missing permission, which
// it logs. Its result is never nil: ctx has ended, the client is closed, an argument is invalid, or the cluster refuses a
// credential that cannot be replaced.
func (c *Client) Lead(ctx context.Context, name string, value []byte, ttl time.Duration, work LeaderFunc) error {
	if work == nil {
		return errorf(ErrInvalidArgument, "work is nil (expected: the function that the leader runs)")
	}
	var logged Code
	for pause := minCampaignPause; ; {
		lock, err := c.Campaign(ctx, name, value, ttl)
		switch {
		case err == nil:
			logged, err = "", c.workUnder(ctx, lock, work)
		case ctx.Err() != nil || c.ctx.Err() != nil:
		case errors.Is(err, ErrInvalidArgument), errors.Is(err, ErrTooLarge), errors.Is(err, ErrUnauthenticated) && !c.links.credentialCanChange():
			return err
		case translate(err, true).Code != logged:
			logged = translate(err, true).Code
			c.log.Warn("store: campaign failed; retrying", "election", name, "error", err)
		}
		if pause = min(2*pause, maxCampaignPause); err == nil {
			pause = minCampaignPause
		}
		if !c.sleep(ctx, jitter(pause)) || c.ctx.Err() != nil {
			return cmp.Or(context.Cause(c.ctx), error(contextError(cmp.Or(ctx.Err(), context.Canceled))))
		}
	}
}

// workUnder holds the lock until work has returned, also if ctx ends first.
func (c *Client) workUnder(ctx context.Context, lock *Lock, work LeaderFunc) error {
	defer lock.Unlock(context.WithoutCancel(ctx)) // After a failure, the client goes on trying in the background.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(lock.Context(), func() { cancel(lock.Err()) })()
	err := work(ctx, lock)
	if err != nil && ctx.Err() == nil && lock.Err() == nil {
		c.log.Error("store: the leader's work failed; campaigning again", "election", lock.Fence().Lock, "error", err)
	}
	return err
}
