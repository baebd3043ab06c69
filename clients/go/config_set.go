package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	pb "store.dev/store/storev1"
)

// ConfigSelection names the entries of [Client.SubscribeConfigSet].
type ConfigSelection struct {
	Entries []string // Each as GROUP/NAME.
	Groups  []string // All entries of these groups, including later ones.
}

type entryName struct{ group, name string }

func nameOf(entry *pb.ConfigEntry) entryName {
	return entryName{entry.GetKey().GetGroup(), entry.GetKey().GetName()}
}

func (n entryName) key() *pb.ConfigKey { return &pb.ConfigKey{Group: n.group, Name: n.name} }

// ConfigSet is the state of several entries at one revision. Printing or logging it never shows their content.
type ConfigSet struct {
	Stale bool // The entries come from the cache. The cluster's versions follow, even if they are the same.

	entries map[entryName]Config // Immutable. It may have deletions.
	changed []Config
}

// Get returns an entry, or false if it does not exist.
func (s ConfigSet) Get(group, name string) (Config, bool) {
	if config, ok := s.entries[entryName{group, name}]; ok && !config.Deleted {
		return config, true
	}
	return Config{}, false
}

// All returns the entries that exist, sorted by group and name.
func (s ConfigSet) All() (all []Config) {
	for _, config := range s.entries {
		if !config.Deleted {
			all = append(all, config)
		}
	}
	return sortConfigs(all)
}

// Changed returns the versions and deletions by which the set differs from the last accepted one, sorted like All.
func (s ConfigSet) Changed() []Config { return sortConfigs(slices.Clone(s.changed)) }

func sortConfigs(configs []Config) []Config {
	slices.SortFunc(configs, func(a, b Config) int { return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Name, b.Name)) })
	return configs
}

// newConfigSet returns the successor of the running set.
func newConfigSet(running ConfigSet, changes []*pb.ConfigChange, stale bool) ConfigSet {
	set := ConfigSet{Stale: stale, entries: map[entryName]Config{}}
	for _, change := range changes {
		config := toConfig(change.Entry)
		config.Stale = stale
		set.entries[nameOf(change.Entry)] = config
		before, existed := running.Get(config.Group, config.Name)
		if existed && !sameDelivery(before.entry(), change.Entry) || !existed && !config.Deleted {
			set.changed = append(set.changed, config)
		}
	}
	for name, before := range running.entries {
		if _, listed := set.entries[name]; !listed && !before.Deleted {
			set.changed = append(set.changed, toConfig(absent(name).Entry))
		}
	}
	return set
}

func absent(name entryName) *pb.ConfigChange {
	return &pb.ConfigChange{Entry: &pb.ConfigEntry{Key: name.key(), Deleted: true}}
}

// sameDelivery also compares the resolution, which changes with the entries that the placeholders use.
func sameDelivery(a, b *pb.ConfigEntry) bool {
	return a.GetVersion() == b.GetVersion() && a.GetResolution() == b.GetResolution()
}

// ApplySetFunc applies a set, or rejects all its changes by returning an error or panicking. It is called like [ApplyFunc].
type ApplySetFunc func(context.Context, ConfigSet) error

// ConfigSetSubscription is a subscription to several configuration entries.
type ConfigSetSubscription struct{ subscriber *configSubscriber }

// SubscribeConfigSet subscribes to several entries, or to whole groups. It calls apply with all of them at the start, and
// after each publication, which is never split. Publications that the client has missed arrive as one. In other respects,
// it is like [Client.SubscribeConfig].
func (c *Client) SubscribeConfigSet(ctx context.Context, selection ConfigSelection, options ConfigOptions, apply ApplySetFunc) (*ConfigSetSubscription, error) {
	if apply == nil {
		return nil, errorf(ErrInvalidArgument, "apply is nil (expected: a function that accepts or rejects a set)")
	}
	entries, groups := sortedSet(selection.Entries), sortedSet(selection.Groups)
	names := slices.Concat(entries, groups)
	if len(names) == 0 {
		return nil, errorf(ErrInvalidArgument, "the selection is empty (expected: at least one entry or group)")
	}
	s := c.newConfigSubscriber(fmt.Sprintf("subscription to %.300q", strings.Join(names, ", ")), options, apply)
	for _, entry := range entries {
		group, name, ok := strings.Cut(entry, "/")
		if !ok {
			return nil, s.fail(invalid("Entries", entry, "GROUP/NAME"))
		}
		s.keys = append(s.keys, entryName{group, name}.key())
	}
	s.groups = groups
	s.cache = newCacheFile(options.CacheDir, options.cacheKind()+"-set", c.namespace, fmt.Sprintf("%q %q", entries, groups))
	if err := s.start(ctx); err != nil {
		return nil, err
	}
	return &ConfigSetSubscription{s}, nil
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// Current returns the last accepted set, or false if there is none.
func (s *ConfigSetSubscription) Current() (ConfigSet, bool) { return s.subscriber.current() }

// Unresolved returns why the placeholders of an entry have no values, or nil. Meanwhile, the application keeps the whole
// of its last accepted set.
func (s *ConfigSetSubscription) Unresolved() error { return s.subscriber.whyUnresolved() }

// Context returns a context that ends when the subscription is closed or fails. context.Cause returns the reason.
func (s *ConfigSetSubscription) Context() context.Context { return s.subscriber.stream.ctx }

// Stale is like [ConfigSubscription.Stale].
func (s *ConfigSetSubscription) Stale() bool { return s.subscriber.stream.stale() }

// Err is like [ConfigSubscription.Err].
func (s *ConfigSetSubscription) Err() error { return s.subscriber.stream.err() }

// Close ends the subscription. It does not wait for a call of apply that is in progress, so apply may call it.
func (s *ConfigSetSubscription) Close() { s.subscriber.stream.close() }
