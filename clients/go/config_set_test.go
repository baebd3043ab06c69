package store_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

func acceptSet(context.Context, store.ConfigSet) error { return nil }

// publishAll publishes NAME=CONTENT pairs of the group g together. The entry db is secret.
func (f *fixture) publishAll(pairs ...string) {
	request := &pb.ConfigPublishRequest{Namespace: f.namespace, Allow: harms}
	for _, pair := range pairs {
		name, content, _ := strings.Cut(pair, "=")
		request.Drafts = append(request.Drafts, &pb.ConfigDraft{Key: &pb.ConfigKey{Group: "g", Name: name}, Content: []byte(content), Secret: name == "db"})
	}
	must(f.configs().Publish(f.ctx, request))
}

func (f *fixture) deleteEntry(name string) {
	must(f.configs().Delete(f.ctx, &pb.ConfigDeleteRequest{Namespace: f.namespace, Allow: harms, Deletions: []*pb.ConfigDeletion{{Key: &pb.ConfigKey{Group: "g", Name: name}}}}))
}

func describeConfigs(configs []store.Config) string {
	var pairs []string
	for _, config := range configs {
		pairs = append(pairs, fmt.Sprintf("%s=%.5s", config.Name, config.Content()))
	}
	return strings.Join(pairs, " ")
}

// subscribeSet describes each accepted set as "ALL | CHANGED". It rejects the content "bad".
func (f *fixture) subscribeSet(client *store.Client, selection store.ConfigSelection, options store.ConfigOptions) (*store.ConfigSetSubscription, <-chan string) {
	sets := make(chan string, 10)
	return must(client.SubscribeConfigSet(f.ctx, selection, options, func(_ context.Context, set store.ConfigSet) error {
		all := describeConfigs(set.All())
		if strings.Contains(all, "=bad") {
			return errors.New("bad set")
		}
		sets <- all + " | " + describeConfigs(set.Changed())
		return nil
	})), sets
}

var wholeGroup = store.ConfigSelection{Groups: []string{"g"}}

func TestPublicationArrivesWhole(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		_, sets := f.subscribeSet(f.clientVia(testTimeout, p), wholeGroup, store.ConfigOptions{InstanceID: "i"})
		f.equal(await(f, sets), " | ")
		f.publishAll("a=1", "db=1", "n=1") // The member loads a secret between two messages.
		f.equal(await(f, sets), "a=1 db=1 n=1 | a=1 db=1 n=1")
		p.disconnect()
		f.publishAll("a=2", "n=2")
		f.publishAll("a=3", "n=3")
		f.deleteEntry("db")
		p.inject(nil)
		f.equal(await(f, sets), "a=3 n=3 | a=3 db= n=3")
		f.awaitReceipt(3, 3, "")
		large := strings.Repeat("x", 600_000)
		f.publishAll("a="+large, "b="+large, "n=4")
		f.equal(await(f, sets), "a=xxxxx b=xxxxx n=4 | a=xxxxx b=xxxxx n=4")
	})
}

func TestSetIsRejectedAndCachedAsAWhole(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishAll("a=1", "n=1", "other=1")
		selection, options := store.ConfigSelection{Entries: []string{"g/n", "g/a", "g/db"}}, store.ConfigOptions{InstanceID: "i", CacheDir: f.TempDir()}
		subscription, sets := f.subscribeSet(f.admin, selection, options)
		f.equal(await(f, sets), "a=1 n=1 | a=1 n=1")
		f.publishAll("a=bad", "n=2")
		f.awaitReceipt(2, 1, "bad set")
		current, _ := subscription.Current()
		f.equal(describeConfigs(current.All()), "a=1 n=1")

		offline := f.client(store.WithEndpoints(f.refusingAddress()))
		cached, cachedSets := f.subscribeSet(offline, selection, options)
		current, _ = cached.Current()
		f.equal([]any{await(f, cachedSets), current.Stale, cached.Stale(), subscription.Stale()}, "[a=1 n=1 | a=1 n=1 true true false]")

		f.publishAll("a=2", "db=1")
		f.equal(await(f, sets), "a=2 db=1 n=2 | a=2 db=1 n=2")
		f.awaitReceipt(2, 2, "")
		f.equal(len(must(os.ReadDir(options.CacheDir))), 0)
	})
}

func TestSetWaitsForItsPlaceholders(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishPassword("one")
		f.publishAll("a=1", "n="+passwordPlaceholder)
		selection := store.ConfigSelection{Entries: []string{"g/a", "g/n"}}
		subscription, sets := f.subscribeSet(f.admin, selection, store.ConfigOptions{InstanceID: "i", Resolve: true})
		f.equal(await(f, sets), "a=1 n=one | a=1 n=one")
		broken := &pb.ConfigDraft{Key: passwordKey, Type: pb.ConfigType_CONFIG_TYPE_YAML, Content: []byte("a: 1"), Secret: true}
		must(f.configs().StartGray(f.ctx, &pb.ConfigStartGrayRequest{Namespace: f.namespace, Allow: harms, Draft: broken, Rule: &pb.ConfigGrayRule{Instances: []string{"i"}}}))
		f.eventually(func() bool { return subscription.Unresolved() != nil })
		f.publishAll("a=2")
		must(f.configs().AbortGray(f.ctx, &pb.ConfigEndGrayRequest{Namespace: f.namespace, Key: passwordKey}))
		f.equal(await(f, sets), "a=2 n=one | a=2")
		f.publishPassword("two")
		f.equal(await(f, sets), "a=2 n=two | n=two")
	})
}

func TestLargeGroupResumesWithSnapshot(t *testing.T) {
	parallel(t, func(f *fixture) {
		for batch := range 10 { // Their names do not fit into a request.
			var pairs []string
			for i := range 64 {
				pairs = append(pairs, fmt.Sprintf("%0120d=1", batch*64+i))
			}
			f.publishAll(pairs...)
		}
		f.publishAll("a=1", "n=1")
		p := f.proxy()
		_, sets := f.subscribeSet(f.clientVia(testTimeout, p), wholeGroup, store.ConfigOptions{InstanceID: "i"})
		await(f, sets)
		p.disconnect()
		f.deleteEntry("a")
		f.publishAll("n=2")
		p.inject(nil)
		f.equal(strings.Split(await(f, sets), " | ")[1], "a= n=2")
		f.awaitReceipt(2, 2, "")
	})
}

func TestStartFromCacheWaitsOnce(t *testing.T) {
	parallel(t, func(f *fixture) {
		options := store.ConfigOptions{CacheDir: f.TempDir()}
		start := func(client *store.Client) {
			for i := range 10 {
				must(client.SubscribeConfig(f.ctx, "g", fmt.Sprint("n", i), options, acceptAll))
				must(client.RegisterEventually(f.ctx, instance(fmt.Sprint("a", i), 80, 1), time.Hour))
			}
		}
		start(f.admin)
		began := time.Now()
		start(f.client(store.WithEndpoints(f.refusingAddress())))
		if elapsed := time.Since(began); elapsed < 2*time.Second || elapsed > 15*time.Second {
			f.Fatalf("the start took %v", elapsed)
		}
	})
}
