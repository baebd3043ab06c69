package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pb "store.dev/store/storev1"
)

// ApplyFunc applies a version, or rejects it by returning an error or panicking. A subscription calls it for each
// version in order, one at a time. Its context ends when the subscription is closed.
type ApplyFunc func(context.Context, Config) error

// ConfigSubscription is a subscription to one configuration entry.
type ConfigSubscription struct {
	stream       *resumable
	key          *pb.ConfigKey
	instance     *pb.ConfigInstance
	cache        cacheFile
	cacheSecrets bool
	resolve      bool
	apply        ApplyFunc
	current      atomic.Pointer[Config] // The last accepted version; nil before the first, and after a deletion.
	unresolved   atomic.Pointer[Error]  // Why the last version that the cluster has sent has no content.

	started     chan struct{} // Closed once apply has seen the initial state.
	markStarted func()

	// mu is held while apply runs, and orders the cached version before the cluster's. Only the stream's goroutine writes
	// the following fields, so it may read them without mu.
	mu     sync.Mutex
	synced bool          // The cluster has sent the entry's state.
	last   *pb.ConfigAck // The outcome of the last version that the cluster has sent.
}

// SubscribeConfig subscribes to an entry. It returns after apply has seen the current version, or the cached one if the
// cluster does not respond or apply rejects the current one. An entry that is missing or rejected is not an error: call
// [ConfigSubscription.Current] if the application cannot start without it. With [ConfigOptions.Resolve], a placeholder
// without a value is an error, unless the cache has an earlier result.
func (c *Client) SubscribeConfig(ctx context.Context, group, name string, options ConfigOptions, apply ApplyFunc) (*ConfigSubscription, error) {
	if apply == nil {
		return nil, errorf(ErrInvalidArgument, "apply is nil (expected: a function that accepts or rejects a version)")
	}
	kind := "config"
	if options.Resolve {
		kind = "resolved"
	}
	s := &ConfigSubscription{
		stream: c.newResumable(kindSubscription, fmt.Sprintf("subscription to entry %.300q", group+"/"+name)),
		key:    &pb.ConfigKey{Group: group, Name: name}, instance: options.instance(),
		cache: newCacheFile(options.CacheDir, kind, c.namespace, group, name), cacheSecrets: options.CacheSecrets,
		resolve: options.Resolve, apply: apply, started: make(chan struct{}),
	}
	s.markStarted = sync.OnceFunc(func() { close(s.started) })
	if options.CacheDir != "" {
		s.stream.afterCacheDelay(ctx, s.startFromCache)
	}
	if err := s.stream.start(ctx, s.run); err != nil {
		return nil, err
	}
	if _, err := receive(ctx, s.stream, s.started); err != nil { // The client's timeout does not limit apply.
		s.Close()
		return nil, err
	}
	return s, nil
}

// Current returns the last accepted version. It returns false if there is none, or if that was a deletion.
func (s *ConfigSubscription) Current() (Config, bool) {
	if config := s.current.Load(); config != nil {
		return *config, true
	}
	return Config{}, false
}

// Unresolved returns why the placeholders of the newest version have no values, or nil. Meanwhile, the application keeps
// its last accepted version.
func (s *ConfigSubscription) Unresolved() error {
	if err := s.unresolved.Load(); err != nil {
		return err
	}
	return nil
}

// Context returns a context that ends when the subscription is closed or fails. context.Cause returns the reason.
func (s *ConfigSubscription) Context() context.Context { return s.stream.ctx }

// Stale reports whether the subscription is not known to be current: the client has no connection, has started from
// the cache, or has lost its permission.
func (s *ConfigSubscription) Stale() bool { return s.stream.stale() }

// Err returns nil while the subscription runs, [ErrClosed] after Close, and otherwise the error that has ended it.
func (s *ConfigSubscription) Err() error { return s.stream.err() }

// Close ends the subscription. It does not wait for a call of apply that is in progress, so apply may call it.
func (s *ConfigSubscription) Close() { s.stream.close() }

func (s *ConfigSubscription) startCommand() *pb.SubscriptionCommand {
	c := s.stream.client
	request := &pb.ConfigSubscription{
		Namespace: c.namespace, Instance: s.instance, Entries: []*pb.ConfigKey{s.key}, WithJson: true,
		AtLeastRevision: c.revision.Load(), Serializable: s.synced, Resolve: s.resolve,
	}
	if s.last.GetVersion() > 0 { // Version 0 would replay the history of a deleted entry.
		request.Known = []*pb.ConfigKnown{{Key: s.key, Version: s.last.Version, Resolution: s.last.Resolution}}
	}
	return &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Config{Config: request}}
}

func (s *ConfigSubscription) run(ctx context.Context) error {
	sub, err := s.stream.subscribe(ctx, s.startCommand())
	if err != nil {
		return err
	}
	var ackDue <-chan time.Time // Not nil while s.last has yet to be sent.
	for inStep := false; s.stream.err() == nil; {
		update, err := sub.next(ctx, ackDue)
		if err != nil {
			return err
		}
		if ackDue != nil {
			ackDue = nil
			s.acknowledge(ctx, sub)
		}
		message := update.GetConfig()
		if message == nil {
			continue
		}
		if s.resolve && !message.Resolved {
			return errorf("NOT_READY", "the member is too old to resolve placeholders in a subscription; upgrade it")
		}
		if message.InStep || !s.synced && len(message.Changes) > 0 {
			s.stream.caughtUp()
		}
		s.handle(message)
		// The end of the snapshot is acknowledged too, because a new member does not know what this instance runs.
		if inStep = inStep || message.InStep; inStep && s.last.GetVersion() > 0 {
			delay := time.Duration(max(message.AckDelayMs, 0)) * time.Millisecond
			if s.last.Failure != "" {
				delay = 0
			}
			ackDue = time.After(jitter(delay))
		}
	}
	return s.stream.err()
}

// acknowledge reports the last outcome. A rejection follows the running version, which a new member does not know.
func (s *ConfigSubscription) acknowledge(ctx context.Context, sub *subscription) {
	send := func(ack *pb.ConfigAck) {
		sub.send(ctx, &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Ack{Ack: ack}})
	}
	unresolved := s.Unresolved() != nil // The member itself records that as a rejection.
	if running, ok := s.Current(); ok && (unresolved || s.last.Failure != "") {
		send(s.ackOf(running.entry()))
	}
	if !unresolved {
		send(s.last)
	}
}

func (s *ConfigSubscription) ackOf(entry *pb.ConfigEntry) *pb.ConfigAck {
	return &pb.ConfigAck{Key: s.key, Version: entry.GetVersion(), Resolution: entry.GetResolution()}
}

// sameDelivery also compares the resolution, which changes with the entries that the placeholders use.
func sameDelivery(entry *pb.ConfigEntry, ack *pb.ConfigAck) bool {
	return entry.GetVersion() == ack.Version && entry.GetResolution() == ack.Resolution
}

func (s *ConfigSubscription) handle(message *pb.ConfigSubscribeResponse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stream.client.observeRevision(message.Header.GetRevision())
	for _, change := range message.Changes {
		switch {
		case s.synced && sameDelivery(change.Entry, s.last):
		case change.Unresolved != nil:
			s.keepLastValue(change)
		default:
			s.take(change.Entry)
		}
	}
	if message.InStep && !s.synced {
		s.take(&pb.ConfigEntry{Key: s.key, Deleted: true})
	}
}

// take offers a version from the cluster to the application, and caches it if it is accepted.
func (s *ConfigSubscription) take(entry *pb.ConfigEntry) {
	s.stream.establish()
	s.synced, s.last = true, s.ackOf(entry)
	running, ok := s.Current()
	if wasUnresolved := s.unresolved.Swap(nil) != nil; wasUnresolved && ok && !running.Stale && sameDelivery(running.entry(), s.last) {
		return
	}
	s.last.Failure = s.offer(toConfig(entry))
	if s.last.Failure == "" && entry.Secret && !s.cacheSecrets {
		s.stream.writeCache(s.cache, nil) // An earlier version must not stand in for the secret one.
	} else if s.last.Failure == "" {
		s.stream.writeCache(s.cache, entry)
	} else if !isClosed(s.started) {
		s.offerCached() // A restarted instance then runs the same version as those that kept running.
	}
	s.markStarted()
}

// keepLastValue handles a version whose placeholders have no values. A start needs an earlier result from the cache.
func (s *ConfigSubscription) keepLastValue(change *pb.ConfigChange) {
	err := &Error{Code: Code(change.Unresolved.Code), Message: change.Unresolved.Message}
	s.synced, s.last = true, s.ackOf(change.Entry)
	s.unresolved.Store(err)
	if !isClosed(s.started) && (err.Code == ErrPermissionDenied || !s.offerCached() || s.current.Load() == nil) {
		s.stream.cancel(err)
		return
	}
	s.stream.client.log.Warn("store: keeping the last value", "stream", s.stream.what, "error", err)
	s.markStarted()
}

func (s *ConfigSubscription) startFromCache() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.synced && s.offerCached() {
		s.markStarted()
	}
}

func (s *ConfigSubscription) offerCached() (found bool) {
	entry := &pb.ConfigEntry{}
	if !s.stream.readCache(s.cache, entry) {
		return false
	}
	s.stream.establish()
	config := toConfig(entry)
	config.Stale = true
	s.offer(config)
	return true
}

// offer calls apply, and returns the reason for a rejection, or "".
func (s *ConfigSubscription) offer(config Config) (failure string) {
	if config.Deleted && s.current.Load() == nil && !s.existedBeforeStart() {
		return ""
	}
	running, _ := s.Current()
	err := s.callApply(config)
	switch {
	case err == nil && config.Deleted:
		s.current.Store(nil)
	case err == nil:
		s.current.Store(&config)
	case config.Secret:
		failure = "the reason is withheld, because the entry is secret"
	case config.leadsToSecret() || running.leadsToSecret():
		failure = "the reason is withheld, because it could quote a secret"
	default:
		// The limit is 1024 UTF-16 units, and a rune has up to two.
		failure = fmt.Sprintf("%.512s", strings.ToValidUTF8(cmp.Or(fmt.Sprint(err), "rejected"), "?"))
	}
	if err != nil && s.stream.err() == nil {
		s.stream.client.log.Warn("store: version rejected", "stream", s.stream.what, "version", config.Version, "reason", failure)
	}
	return failure
}

// existedBeforeStart gives a restarted application the same chance to reject a deletion as a running one.
func (s *ConfigSubscription) existedBeforeStart() bool {
	saved := &pb.ConfigEntry{}
	return !isClosed(s.started) && s.cache.read(saved) == nil && !toConfig(saved).Deleted
}

// callApply runs apply in a goroutine that Close does not wait for, because apply may block, or call Close.
func (s *ConfigSubscription) callApply(config Config) error {
	result := make(chan error, 1)
	go func() {
		err := errors.New("the callback did not return")
		defer func() {
			if cause := recover(); cause != nil {
				err = fmt.Errorf("panic: %v", cause)
			}
			result <- err
		}()
		if s.stream.err() == nil {
			err = s.apply(s.stream.ctx, config)
		}
	}()
	rejection, err := receive(context.Background(), s.stream, result)
	if len(result) > 0 { // A version that was accepted just before Close is still cached.
		return <-result
	}
	return cmp.Or(err, rejection)
}
