package store_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

// harms are what the writes of these tests may do, to show how subscribers cope with them.
var harms = []string{"broken-references", "empty-content", "lost-protection", "lost-readers"}

var entryKey = &pb.ConfigKey{Group: "g", Name: "n"}

func (f *fixture) configs() pb.ConfigClient { return pb.NewConfigClient(f.admin.Conn()) }

func (f *fixture) publishDraft(draft *pb.ConfigDraft) {
	must(f.configs().Publish(f.ctx, &pb.ConfigPublishRequest{Namespace: f.namespace, Allow: harms, Drafts: []*pb.ConfigDraft{draft}}))
}

func (f *fixture) publish(content string) {
	f.publishDraft(&pb.ConfigDraft{Key: entryKey, Content: []byte(content)})
}

func (f *fixture) publishPassword(password string) {
	key := &pb.ConfigKey{Group: "g", Name: "db"}
	f.publishDraft(&pb.ConfigDraft{Key: key, Type: pb.ConfigType_CONFIG_TYPE_YAML, Content: []byte("password: " + password), Secret: true})
}

// subscribe returns the accepted versions. Its callback blocks while one of them is unread.
func (f *fixture) subscribe(client *store.Client, options store.ConfigOptions) (*store.ConfigSubscription, <-chan store.Config) {
	versions := make(chan store.Config, 1)
	return must(client.SubscribeConfig(f.ctx, "g", "n", options, func(ctx context.Context, config store.Config) error {
		switch config.Content() {
		case "bad":
			return errors.New("bad \xff" + strings.Repeat("😀", 2000))
		case "panic":
			panic("boom")
		}
		select {
		case versions <- config:
		case <-ctx.Done():
		}
		return nil
	})), versions
}

func (f *fixture) receipts() []*pb.ConfigReceipt {
	return must(f.configs().Receipts(f.ctx, &pb.ConfigReceiptsRequest{Namespace: f.namespace, Key: entryKey})).Receipts
}

func (f *fixture) awaitReceipt(sent, running int64, failure string) {
	f.Helper()
	f.eventually(func() bool {
		return slices.ContainsFunc(f.receipts(), func(r *pb.ConfigReceipt) bool {
			return r.SentVersion == sent && r.RunningVersion == running && strings.HasPrefix(r.Failure, failure)
		})
	})
}

func TestRejectedVersionReplacesNeitherValueNorCache(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publish("one")
		options := store.ConfigOptions{InstanceID: "i", CacheDir: f.TempDir()}
		subscription, _ := f.subscribe(f.admin, options)
		f.publish("panic")
		f.awaitReceipt(2, 1, "panic: boom")
		f.publish("bad")
		f.awaitReceipt(3, 1, "bad")
		current, _ := subscription.Current()
		f.equal(current.Content(), "one")
		_, restarted := f.subscribe(f.client(), options)
		f.equal(await(f, restarted).Content(), "one")
	})
}

func TestConfigResumesAndAcknowledgesAgain(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		f.publish("1")
		subscription, versions := f.subscribe(f.clientVia(testTimeout, p), store.ConfigOptions{InstanceID: "i"})
		p.disconnect()
		f.publish("2")
		f.publish("3")
		p.inject(nil)
		for version := range 3 {
			f.equal(await(f, versions).Content(), version+1)
		}
		f.awaitReceipt(3, 3, "")
		p.disconnect()
		f.eventually(func() bool { return len(f.receipts()) == 0 })
		p.inject(nil)
		f.awaitReceipt(3, 3, "")
		must(f.configs().Delete(f.ctx, &pb.ConfigDeleteRequest{Namespace: f.namespace, Allow: harms, Deletions: []*pb.ConfigDeletion{{Key: entryKey}}}))
		f.equal(await(f, versions).Deleted, true)
		f.eventually(func() bool {
			_, exists := subscription.Current()
			return !exists
		})
	})
}

func TestBlockedCallbackDelaysNothingAndLosesNothing(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		client := f.clientVia(testTimeout, p)
		must(client.SubscribeService(f.ctx, "s"))
		streams := p.count("Subscribe")
		_, slow := f.subscribe(client, store.ConfigOptions{InstanceID: "slow"})
		_, fast := f.subscribe(client, store.ConfigOptions{})
		const count = 15 // More than the client buffers.
		for version := range count {
			f.publish(fmt.Sprint(version, strings.Repeat("x", 900_000)))
			f.equal(await(f, fast).Version, version+1)
		}
		f.awaitReceipt(count, 1, "")
		for version := range count {
			f.equal(await(f, slow).Version, version+1)
		}
		f.awaitReceipt(count, count, "")
		f.equal(p.count("Subscribe"), streams)
	})
}

func TestCanaryIsSelectedAndReverted(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publish("stable")
		labels := map[string]string{"ring": "0"}
		must(f.configs().StartGray(f.ctx, &pb.ConfigStartGrayRequest{
			Namespace: f.namespace, Draft: &pb.ConfigDraft{Key: entryKey, Content: []byte("canary")}, Rule: &pb.ConfigGrayRule{Labels: labels},
		}))
		_, selected := f.subscribe(f.admin, store.ConfigOptions{Labels: labels})
		_, other := f.subscribe(f.admin, store.ConfigOptions{})
		f.equal(await(f, selected).Content(), "canary")
		f.equal(await(f, other).Content(), "stable")
		must(f.configs().AbortGray(f.ctx, &pb.ConfigEndGrayRequest{Namespace: f.namespace, Key: entryKey}))
		f.equal(await(f, selected).Content(), "stable")
	})
}

func TestStartFromCacheDuringOutage(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publish("one")
		options := store.ConfigOptions{CacheDir: filepath.Join(f.TempDir(), "new")}
		first, _ := f.subscribe(f.admin, options)
		first.Close()
		f.equal(must(must(os.ReadDir(options.CacheDir))[0].Info()).Mode(), "-rw-------")
		f.publish("two")
		p := f.proxy()
		p.disconnect()
		client := f.clientVia(time.Hour, p)
		_, versions := f.subscribe(client, options)
		p.inject(nil)
		cached, fresh := await(f, versions), await(f, versions)
		f.equal([]any{cached.Content(), cached.Stale, fresh.Content(), fresh.Stale}, "[one true two false]")
	})
}

func TestSecretIsNeitherCachedNorPrinted(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publish("plain")
		options := store.ConfigOptions{CacheDir: f.TempDir()}
		_, versions := f.subscribe(f.admin, options)
		await(f, versions)
		f.publishDraft(&pb.ConfigDraft{Key: entryKey, Type: pb.ConfigType_CONFIG_TYPE_YAML, Content: []byte("pin: 987654321"), Secret: true})
		secret := await(f, versions)
		f.eventually(func() bool { return len(must(os.ReadDir(options.CacheDir))) == 0 })
		var decoded struct{ Pin int }
		f.ok(secret.Decode(&decoded))
		f.equal(decoded.Pin, 987654321)
		printed := fmt.Sprintf("%+v %#v %s %s", secret, secret, must(json.Marshal(secret)), secret.Decode(&struct{ Pin int8 }{}).Error())
		f.equal(strings.Contains(printed, "987654321"), false)

		options.CacheSecrets = true
		f.subscribe(f.admin, options)
		f.equal(len(must(os.ReadDir(options.CacheDir))), 1)
		f.publishDraft(&pb.ConfigDraft{Key: &pb.ConfigKey{Group: "g", Name: "app"}, Content: []byte("${g/n:pin}")})
		f.equal(must(f.admin.ResolveConfig(f.ctx, "g", "app", options)).Content(), "987654321")
		reader := f.client(store.WithToken(f.token("a", "reader")))
		f.is(errOf(reader.SubscribeConfig(f.ctx, "g", "n", store.ConfigOptions{}, func(context.Context, store.Config) error { return nil })), store.ErrPermissionDenied)
	})
}

func TestRejectionDoesNotQuoteSecretThatCallbackResolved(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishPassword("horse")
		f.publish("${g/db:password}")
		log := must(os.Create(f.file("")))
		defer log.Close()
		client := f.client(store.WithLogger(slog.New(slog.NewTextHandler(log, nil))))
		options := store.ConfigOptions{InstanceID: "i"}
		must(client.SubscribeConfig(f.ctx, "g", "n", options, func(ctx context.Context, _ store.Config) error {
			return errors.New(must(client.ResolveConfig(ctx, "g", "n", options)).Content())
		}))
		f.eventually(func() bool { return len(f.receipts()) == 1 && f.receipts()[0].Failure != "" })
		shown := f.receipts()[0].Failure + string(must(os.ReadFile(log.Name())))
		f.equal([]bool{strings.Contains(shown, "version rejected"), strings.Contains(shown, "horse")}, "[true false]")
	})
}

func TestTypedNilErrorRejects(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publish("one")
		apply := func(context.Context, store.Config) error { return (*store.Error)(nil) }
		_, accepted := must(f.admin.SubscribeConfig(f.ctx, "g", "n", store.ConfigOptions{}, apply)).Current()
		f.equal(accepted, false)
	})
}

func TestRestartKeepsVersionBeforeRejectedDeletion(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publishDraft(&pb.ConfigDraft{Key: &pb.ConfigKey{Group: "g", Name: "n"}, Content: []byte("{}"), Type: pb.ConfigType_CONFIG_TYPE_JSON})
		options := store.ConfigOptions{CacheDir: f.TempDir()}
		apply := func(_ context.Context, config store.Config) error { return config.Decode(&struct{}{}) }
		must(f.admin.SubscribeConfig(f.ctx, "g", "n", options, apply)).Close()
		deletions := []*pb.ConfigDeletion{{Key: &pb.ConfigKey{Group: "g", Name: "n"}}}
		must(pb.NewConfigClient(f.admin.Conn()).Delete(f.ctx, &pb.ConfigDeleteRequest{Namespace: f.namespace, Allow: harms, Deletions: deletions}))
		current, _ := must(f.admin.SubscribeConfig(f.ctx, "g", "n", options, apply)).Current()
		f.equal(current.Content(), "{}")
	})
}

func (f *fixture) awaitSubscribers(running int64, ids ...string) {
	f.Helper()
	f.eventually(func() bool {
		return slices.EqualFunc(f.receipts(), ids, func(r *pb.ConfigReceipt, id string) bool {
			return r.Instance.Id == id && r.RunningVersion == running
		})
	})
}

func (f *fixture) registerAs(client *store.Client, id string) {
	must(client.Register(f.ctx, store.Instance{Service: "s", Node: "host", ID: id, Address: "127.0.0.1", Port: 80}, testTimeout))
}

func TestSubscriptionTakesTheNameOfTheFirstRegistration(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.publish("stable")
		client := f.client()
		_, versions := f.subscribe(client, store.ConfigOptions{})
		f.subscribe(client, store.ConfigOptions{InstanceID: "z"})
		f.equal(await(f, versions).Content(), "stable")
		f.awaitSubscribers(1, fmt.Sprintf("%s/%s/pid-%d", filepath.Base(os.Args[0]), must(os.Hostname()), os.Getpid()), "z")

		f.registerAs(client, "1")
		f.registerAs(client, "2")
		f.awaitSubscribers(1, "s/host/1", "z")

		must(f.configs().StartGray(f.ctx, &pb.ConfigStartGrayRequest{
			Namespace: f.namespace, Draft: &pb.ConfigDraft{Key: entryKey, Content: []byte("canary")},
			Rule: &pb.ConfigGrayRule{Instances: []string{"s/host/1"}},
		}))
		f.equal(await(f, versions).Content(), "canary")
		f.equal(must(client.ResolveConfig(f.ctx, "g", "n", store.ConfigOptions{})).Content(), "canary")
	})
}

func TestInstanceVariableWinsOverARegistration(t *testing.T) {
	t.Setenv("STORE_INSTANCE", "given")
	alone(t, func(f *fixture) {
		f.publish("stable")
		f.registerAs(f.admin, "1")
		f.subscribe(f.admin, store.ConfigOptions{})
		f.awaitSubscribers(1, "given")
	})
}
