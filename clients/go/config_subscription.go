package store

import (
	"context"
	"fmt"
)

// ApplyFunc applies a version, or rejects it by returning an error or panicking. A subscription calls it for each
// version in order, one at a time. Its context ends when the subscription is closed.
type ApplyFunc func(context.Context, Config) error

// ConfigSubscription is a subscription to one configuration entry.
type ConfigSubscription struct{ subscriber *configSubscriber }

// SubscribeConfig subscribes to an entry. It returns after apply has seen the current version, or the cached one if the
// cluster does not respond or apply rejects the current one. An entry that is missing or rejected is not an error: call
// [ConfigSubscription.Current] if the application cannot start without it. With [ConfigOptions.Resolve], a placeholder
// without a value is an error, unless the cache has an earlier result.
func (c *Client) SubscribeConfig(ctx context.Context, group, name string, options ConfigOptions, apply ApplyFunc) (*ConfigSubscription, error) {
	if apply == nil {
		return nil, errorf(ErrInvalidArgument, "apply is nil (expected: a function that accepts or rejects a version)")
	}
	entry := entryName{group, name}
	s := c.newConfigSubscriber(fmt.Sprintf("subscription to entry %.300q", group+"/"+name), options, func(ctx context.Context, set ConfigSet) error {
		return apply(ctx, set.entries[entry])
	})
	s.keys, s.single = append(s.keys, entry.key()), true
	s.cache = newCacheFile(options.CacheDir, options.cacheKind(), c.namespace, group, name)
	if err := s.start(ctx); err != nil {
		return nil, err
	}
	return &ConfigSubscription{s}, nil
}

// Current returns the last accepted version. It returns false if there is none, or if that was a deletion.
func (s *ConfigSubscription) Current() (Config, bool) {
	set, _ := s.subscriber.current()
	return set.Get(s.subscriber.keys[0].Group, s.subscriber.keys[0].Name)
}

// Unresolved returns why the placeholders of the newest version have no values, or nil. Meanwhile, the application keeps
// its last accepted version.
func (s *ConfigSubscription) Unresolved() error { return s.subscriber.whyUnresolved() }

// Context returns a context that ends when the subscription is closed or fails. context.Cause returns the reason.
func (s *ConfigSubscription) Context() context.Context { return s.subscriber.stream.ctx }

// Stale reports whether the subscription is not known to be current: the client has no connection, has started from
// the cache, or has lost its permission.
func (s *ConfigSubscription) Stale() bool { return s.subscriber.stream.stale() }

// Err returns nil while the subscription runs, [ErrClosed] after Close, and otherwise the error that has ended it.
func (s *ConfigSubscription) Err() error { return s.subscriber.stream.err() }

// Close ends the subscription. It does not wait for a call of apply that is in progress, so apply may call it.
func (s *ConfigSubscription) Close() { s.subscriber.stream.close() }
