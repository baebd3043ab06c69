package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

type changeSet = map[entryName]*pb.ConfigChange

// configSubscriber runs a subscription to one entry or to a set: it offers each state to the application, reports the
// outcome to the cluster, and caches what was accepted.
type configSubscriber struct {
	stream  *resumable
	options ConfigOptions
	keys    []*pb.ConfigKey
	groups  []string
	single  bool // One entry, whose missed versions arrive one by one.
	cache   cacheFile
	apply   ApplySetFunc

	running    atomic.Pointer[ConfigSet] // The last accepted set; nil before the first.
	unresolved atomic.Pointer[Error]     // Why an entry of newest has no content.

	started     chan struct{} // Closed once apply has seen the initial state.
	markStarted func()

	// mu is held while apply runs, and orders the cached state before the cluster's. Only the stream's goroutine writes
	// the following fields, so it may read them without mu.
	mu      sync.Mutex
	newest  changeSet // The last whole state that the cluster has sent; nil before the first.
	failure string    // Why apply has rejected it.
}

func (c *Client) newConfigSubscriber(what string, options ConfigOptions, apply ApplySetFunc) *configSubscriber {
	options.Labels = maps.Clone(options.Labels)
	s := &configSubscriber{stream: c.newResumable(kindSubscription, what), options: options, apply: apply, started: make(chan struct{})}
	s.markStarted = sync.OnceFunc(func() { close(s.started) })
	return s
}

func (s *configSubscriber) start(ctx context.Context) error {
	if s.options.CacheDir != "" {
		s.stream.afterCacheDelay(ctx, s.startFromCache)
	}
	if err := s.stream.start(ctx, s.run); err != nil {
		return err
	}
	if _, err := receive(ctx, s.stream, s.started); err != nil { // The client's timeout does not limit apply.
		return s.fail(err)
	}
	return nil
}

func (s *configSubscriber) fail(err error) error {
	s.stream.cancel(err)
	return err
}

func (s *configSubscriber) current() (ConfigSet, bool) {
	if set := s.running.Load(); set != nil {
		return *set, true
	}
	return ConfigSet{}, false
}

func (s *configSubscriber) whyUnresolved() error {
	if err := s.unresolved.Load(); err != nil {
		return err
	}
	return nil
}

// request resumes after the known versions, unless they are too many for a request.
func (s *configSubscriber) request() *pb.ConfigSubscription {
	c := s.stream.client
	request := &pb.ConfigSubscription{
		Namespace: c.namespace, Instance: s.options.instance(c), Entries: s.keys, Groups: s.groups, WithJson: true,
		AtLeastRevision: c.revision.Load(), Serializable: s.newest != nil, Resolve: s.options.Resolve,
	}
	for name, change := range s.newest {
		if entry := change.Entry; entry.GetVersion() > 0 { // Version 0 would replay the history of a deleted entry.
			request.Known = append(request.Known, &pb.ConfigKnown{Key: name.key(), Version: entry.Version, Resolution: entry.Resolution})
		}
	}
	if proto.Size(request) > maxSubscriptionBytes-16 {
		request.Known = nil
	}
	return request
}

func (s *configSubscriber) run(ctx context.Context) error {
	request := s.request()
	if interrupt := s.stream.interrupt; s.options.InstanceID == "" {
		defer s.stream.client.instanceID.onChange(request.Instance.Id, func() { interrupt(errRestart) })()
	}
	sub, err := s.stream.subscribe(ctx, &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Config{Config: request}})
	if err != nil {
		return err
	}
	pending := changeSet{} // The part of a snapshot or revision that has arrived.
	if request.Known == nil {
		for name := range s.newest { // A snapshot does not list what has been deleted.
			pending[name] = absent(name)
		}
	}
	reported := map[entryName]outcome{} // A new member does not know what this instance runs.
	var ackDue <-chan time.Time
	for inStep := false; s.stream.err() == nil; {
		update, err := sub.next(ctx, ackDue)
		if err != nil {
			return err
		}
		if ackDue != nil {
			ackDue = nil
			s.acknowledge(ctx, sub, reported)
		}
		message := update.GetConfig()
		if message == nil {
			continue
		}
		if s.options.Resolve && !message.Resolved {
			return errorf("NOT_READY", "the member is too old to resolve placeholders in a subscription; upgrade it")
		}
		s.stream.client.observeRevision(message.Header.GetRevision())
		if message.InStep {
			inStep = true
			s.stream.caughtUp()
		}
		for _, change := range message.Changes {
			pending[nameOf(change.Entry)] = change
			if delete(reported, nameOf(change.Entry)); s.single && s.newest != nil {
				s.commit(pending)
			}
		}
		if inStep && !message.Partial {
			s.commit(pending)
			delay := time.Duration(max(message.AckDelayMs, 0)) * time.Millisecond
			if s.failure != "" {
				delay = 0
			}
			ackDue = time.After(jitter(delay))
		}
	}
	return s.stream.err()
}

// outcome is what the cluster has been told about an entry.
type outcome struct {
	running, newest *pb.ConfigEntry
	failure         string
}

// acknowledge reports the outcomes that have changed. A rejection follows the running version.
func (s *configSubscriber) acknowledge(ctx context.Context, sub *subscription, reported map[entryName]outcome) {
	send := func(entry *pb.ConfigEntry, failure string) {
		ack := &pb.ConfigAck{Key: entry.Key, Version: entry.Version, Resolution: entry.Resolution, Failure: failure}
		sub.send(ctx, &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Ack{Ack: ack}})
	}
	running, _ := s.current()
	unresolved := s.unresolved.Load() != nil // The member itself records that as a rejection.
	for name, change := range s.newest {
		now := outcome{running: change.Entry}
		if unresolved || s.failure != "" {
			now.running = nil
			if config, ok := running.Get(name.group, name.name); ok {
				now.running = config.entry()
			}
			if !unresolved && (s.single || !sameDelivery(now.running, change.Entry)) {
				now.newest, now.failure = change.Entry, s.failure
			}
		}
		if change.Entry.GetVersion() > 0 && reported[name] != now {
			if reported[name] = now; now.running != nil {
				send(now.running, "")
			}
			if now.newest != nil {
				send(now.newest, now.failure)
			}
		}
		if !s.single && change.Entry.GetDeleted() && now.running == change.Entry { // The entries of a group come and go.
			delete(reported, name)
			s.mu.Lock()
			delete(s.newest, name)
			s.mu.Unlock()
		}
	}
}

// commit offers the state after the pending changes to the application, and clears them.
func (s *configSubscriber) commit(pending changeSet) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := s.newest == nil
	if changed {
		if s.newest = (changeSet{}); s.single {
			name := nameOf(&pb.ConfigEntry{Key: s.keys[0]})
			s.newest[name] = absent(name)
		}
	}
	for name, change := range pending {
		if before := s.newest[name]; before == nil || !sameDelivery(before.Entry, change.Entry) {
			s.newest[name], changed = change, true
		}
	}
	if clear(pending); !changed {
		return
	}
	var state []*pb.ConfigChange
	for _, change := range s.newest {
		if change.Unresolved != nil {
			s.keepLastValue(&Error{Code: Code(change.Unresolved.Code), Message: change.Unresolved.Message})
			return
		}
		state = append(state, change)
	}
	s.take(state)
}

// take offers a state from the cluster to the application, and caches it if it is accepted.
func (s *configSubscriber) take(state []*pb.ConfigChange) {
	s.stream.establish()
	running, ok := s.current()
	set := newConfigSet(running, state, false)
	if wasUnresolved := s.unresolved.Swap(nil) != nil; wasUnresolved && ok && !running.Stale && len(set.changed) == 0 {
		s.failure = ""
		return
	}
	if s.failure = s.offer(set); s.failure == "" {
		s.save(state)
	} else if !isClosed(s.started) {
		s.offerCached() // A restarted instance then runs the same versions as those that kept running.
	}
	s.markStarted()
}

// keepLastValue handles a state with placeholders that have no values. A start needs an earlier result from the cache.
func (s *configSubscriber) keepLastValue(err *Error) {
	s.unresolved.Store(err)
	if !isClosed(s.started) {
		if err.Code != ErrPermissionDenied {
			s.offerCached()
		}
		if running, _ := s.current(); err.Code == ErrPermissionDenied || len(running.All()) == 0 {
			s.stream.cancel(err)
			return
		}
	}
	s.stream.client.log.Warn("store: keeping the last value", "stream", s.stream.what, "error", err)
	s.markStarted()
}

func (s *configSubscriber) save(state []*pb.ConfigChange) {
	switch {
	case !s.options.CacheSecrets && slices.ContainsFunc(state, func(c *pb.ConfigChange) bool { return c.Entry.GetSecret() }):
		s.stream.writeCache(s.cache, nil) // An earlier state must not stand in for the secret one.
	case s.single:
		s.stream.writeCache(s.cache, state[0].Entry)
	default:
		s.stream.writeCache(s.cache, &pb.ConfigSubscribeResponse{Changes: state})
	}
}

func (s *configSubscriber) startFromCache() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.newest == nil && s.offerCached() {
		s.markStarted()
	}
}

func (s *configSubscriber) offerCached() (found bool) {
	saved := &pb.ConfigSubscribeResponse{}
	if s.single {
		saved.Changes = []*pb.ConfigChange{{Entry: &pb.ConfigEntry{}}}
		found = s.stream.readCache(s.cache, saved.Changes[0].Entry)
	} else {
		found = s.stream.readCache(s.cache, saved)
	}
	if found {
		s.stream.establish()
		running, _ := s.current()
		s.offer(newConfigSet(running, saved.Changes, true))
	}
	return found
}

// offer calls apply, and returns the reason for a rejection, or "".
func (s *configSubscriber) offer(set ConfigSet) (failure string) {
	running, _ := s.current()
	if s.single && len(set.All())+len(running.All()) == 0 && !s.existedBeforeStart() {
		return ""
	}
	err := s.callApply(set)
	switch {
	case err == nil:
		s.running.Store(&set)
	case slices.ContainsFunc(set.All(), func(c Config) bool { return c.Secret }):
		failure = "the reason is withheld, because the entry is secret"
	case slices.ContainsFunc(slices.Concat(set.All(), running.All()), Config.leadsToSecret):
		failure = "the reason is withheld, because it could quote a secret"
	default:
		// The limit is 1024 UTF-16 units, and a rune has up to two.
		failure = fmt.Sprintf("%.512s", strings.ToValidUTF8(cmp.Or(fmt.Sprint(err), "rejected"), "?"))
	}
	if err != nil && s.stream.err() == nil {
		var version int64
		if changed := set.Changed(); len(changed) > 0 {
			version = changed[0].Version
		}
		s.stream.client.log.Warn("store: version rejected", "stream", s.stream.what, "version", version, "reason", failure)
	}
	return failure
}

// existedBeforeStart gives a restarted application the same chance to reject a deletion as a running one.
func (s *configSubscriber) existedBeforeStart() bool {
	saved := &pb.ConfigEntry{}
	return !isClosed(s.started) && s.cache.read(saved) == nil && !toConfig(saved).Deleted
}

// callApply runs apply in a goroutine that Close does not wait for, because apply may block, or call Close.
func (s *configSubscriber) callApply(set ConfigSet) error {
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
			err = s.apply(s.stream.ctx, set)
		}
	}()
	rejection, err := receive(context.Background(), s.stream, result)
	if len(result) > 0 { // A set that was accepted just before Close is still cached.
		return <-result
	}
	return cmp.Or(err, rejection)
}
