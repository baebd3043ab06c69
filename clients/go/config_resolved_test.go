package store_test

import (
	"context"
	"os"
	"testing"
	"time"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

const passwordPlaceholder = "${g/db:password}"

var passwordKey = &pb.ConfigKey{Group: "g", Name: "db"}

func acceptAll(context.Context, store.Config) error { return nil }

// awaitPassword waits until the rollout status of the used entry shows this for all subscribers.
func (f *fixture) awaitPassword(subscribers int, running int64, failed bool) {
	f.Helper()
	f.eventually(func() bool {
		receipts := must(f.configs().Receipts(f.ctx, &pb.ConfigReceiptsRequest{Namespace: f.namespace, Key: passwordKey})).Receipts
		for _, receipt := range receipts {
			if receipt.RunningVersion != running || (receipt.Failure != "") != failed {
				return false
			}
		}
		return len(receipts) == subscribers
	})
}

func TestRotationIsDeliveredResumedAndRejected(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishPassword("one")
		f.publish(passwordPlaceholder)
		_, raw := f.subscribe(f.admin, store.ConfigOptions{})
		f.equal(await(f, raw).Content(), passwordPlaceholder)
		p := f.proxy()
		subscription, versions := f.subscribe(f.clientVia(testTimeout, p), store.ConfigOptions{InstanceID: "i", Resolve: true})
		f.equal(await(f, versions).Content(), "one")
		f.publishPassword("two")
		rotated := await(f, versions)
		f.equal([]any{rotated.Version, rotated.Content(), rotated.Secret}, "[1 two true]")

		p.disconnect()
		f.publishPassword("three")
		p.inject(nil)
		f.equal(await(f, versions).Content(), "three")
		f.publishPassword("bad")
		f.awaitPassword(1, 3, true)
		p.disconnect()
		f.awaitPassword(0, 0, false)
		p.inject(nil)
		f.awaitPassword(1, 3, true)
		current, _ := subscription.Current()
		f.equal([]any{current.Content(), len(versions), len(raw)}, "[three 0 0]")
	})
}

func TestFailedResolutionKeepsLastValue(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishPassword("one")
		f.publish(passwordPlaceholder)
		options := store.ConfigOptions{InstanceID: "i", Resolve: true, CacheDir: f.TempDir(), CacheSecrets: true}
		subscription, versions := f.subscribe(f.admin, options)
		await(f, versions)
		broken := &pb.ConfigDraft{Key: passwordKey, Type: pb.ConfigType_CONFIG_TYPE_YAML, Content: []byte("a: 1"), Secret: true}
		must(f.configs().StartGray(f.ctx, &pb.ConfigStartGrayRequest{Namespace: f.namespace, Allow: harms, Draft: broken, Rule: &pb.ConfigGrayRule{Instances: []string{"i", "j"}}}))
		f.eventually(func() bool { return subscription.Unresolved() != nil })
		f.is(subscription.Unresolved(), store.ErrPlaceholderUnresolved)

		options.InstanceID = "j" // The rollout status has one row for each instance.
		restarted := must(f.admin.SubscribeConfig(f.ctx, "g", "n", options, acceptAll))
		current, _ := restarted.Current()
		f.equal([]any{current.Content(), current.Stale, restarted.Unresolved() != nil}, "[one true true]")
		f.awaitPassword(2, 1, true)
		options.CacheDir = ""
		f.is(errOf(f.admin.SubscribeConfig(f.ctx, "g", "n", options, acceptAll)), store.ErrPlaceholderUnresolved)

		must(f.configs().AbortGray(f.ctx, &pb.ConfigEndGrayRequest{Namespace: f.namespace, Key: passwordKey}))
		f.awaitPassword(2, 1, false)
		f.eventually(func() bool { return subscription.Unresolved() == nil })
		f.equal(len(versions), 0)
	})
}

func TestCacheKeepsResolvedAndRawValuesApart(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishPassword("one")
		f.publish(passwordPlaceholder)
		raw := store.ConfigOptions{CacheDir: f.TempDir()}
		resolved := store.ConfigOptions{CacheDir: raw.CacheDir, Resolve: true}
		f.subscribe(f.admin, raw)
		f.subscribe(f.admin, resolved)
		f.equal(len(must(os.ReadDir(raw.CacheDir))), 1)
		offline := f.client(store.WithEndpoints(f.refusingAddress()), store.WithTimeout(4*time.Second))
		f.is(errOf(offline.SubscribeConfig(f.ctx, "g", "n", resolved, acceptAll)), store.ErrNotApplied)

		resolved.CacheSecrets = true
		f.subscribe(f.admin, resolved)
		_, versions := f.subscribe(offline, resolved)
		f.equal(await(f, versions).Content(), "one")
		_, versions = f.subscribe(offline, raw)
		f.equal(await(f, versions).Content(), passwordPlaceholder)
	})
}

func TestOlderMemberDeliversNothing(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishPassword("one")
		f.publish(passwordPlaceholder)
		older := f.proxy()
		older.mu.Lock()
		older.older = true
		older.mu.Unlock()
		_, versions := f.subscribe(f.clientVia(testTimeout, older, f.proxy()), store.ConfigOptions{Resolve: true})
		f.equal([]any{await(f, versions).Content(), older.count("Subscribe")}, "[one 1]")
	})
}
