package store_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"store.dev/store"
)

func TestKeysAndTransactions(t *testing.T) {
	parallel(t, func(f *fixture) {
		revision := f.put("a", "1")
		txn := store.Txn{
			If:   []store.Condition{store.ValueIs("a", []byte("1")), store.ModRevisionIs("a", revision), store.Exists("a"), store.Missing("b")},
			Then: []store.Op{store.OpDelete("a"), store.OpPut("b", []byte("2"))},
			Else: []store.Op{store.OpGet("a"), store.OpGet("b")},
		}
		first, second := must(f.admin.Txn(f.ctx, txn)), must(f.admin.Txn(f.ctx, txn))
		f.equal([]any{first.Succeeded, first.Deleted, second.Succeeded}, "[true 1 false]")
		f.equal(second.Entries, []store.Entry{f.get("b")})
		f.equal([]any{len(second.Reads), second.Reads[0] == nil, second.Reads[1].Key, len(first.Reads)}, "[2 true b 0]")
		must(f.admin.Delete(f.ctx, "b"))
		_, found, err := f.admin.Get(f.ctx, "b")
		f.equal(must(found, err), false)
	})
}

func TestListAndSnapshotSpanPages(t *testing.T) {
	parallel(t, func(f *fixture) {
		for i := range 5 {
			f.put(fmt.Sprint("k", i), strings.Repeat("x", 600_000))
		}
		entries, _, err := f.admin.List(f.ctx, "k")
		f.equal(len(must(entries, err)), 5)
		limited := must(f.admin.Range(f.ctx, store.RangeOptions{Prefix: "k", Limit: 3, Descending: true}))
		f.equal([]any{len(limited.Entries), limited.Entries[2].Key, limited.More}, "[3 k2 true]")
		watch := must(f.admin.Watch(f.ctx, "k", store.WatchOptions{Prefix: true, Snapshot: true}))
		f.equal(len(must(watch.Next(f.ctx)).Entries), 5)
		must(f.admin.Txn(f.ctx, store.Txn{Then: []store.Op{store.OpDeletePrefix("k")}}))
		events := must(watch.Next(f.ctx)).Events
		f.equal([]any{len(events), events[0].Deleted}, "[5 true]")
	})
}

func TestRange(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.put("a", "1")
		old := f.put("b/1", "1")
		for _, key := range []string{"b/1", "b/2", "b/3", "c"} {
			f.put(key, "2")
		}
		for options, want := range map[store.RangeOptions]string{
			{Limit: 2}:                   "a=1 b/1=2 true",
			{Prefix: "b/", Limit: 3}:     "b/1=2 b/2=2 b/3=2 false",
			{Prefix: "b/", Start: "b/2"}: "b/2=2 b/3=2 false",
			{Prefix: "b/", End: "b/2"}:   "b/1=2 false",
			{Prefix: "b/", Start: "c"}:   "false",
			{Start: "b/3"}:               "b/3=2 c=2 false",
			{Start: "a", End: "b/2", KeysOnly: true, Descending: true}: "b/1= a= false",
			{Revision: old}: "a=1 b/1=1 false",
		} {
			result, got := must(f.admin.Range(f.ctx, options)), ""
			for _, entry := range result.Entries {
				got += fmt.Sprintf("%s=%s ", entry.Key, entry.Value)
			}
			f.equal(fmt.Sprint(got, result.More), want)
		}
		entry, _, err := f.admin.GetAt(f.ctx, "b/1", old)
		f.equal(string(must(entry, err).Value), "1")
	})
}

func TestInvalidInputIsRefused(t *testing.T) {
	parallel(t, func(f *fixture) {
		c, ctx := f.admin, f.ctx
		for _, err := range []error{
			errOf(c.Put(ctx, "", nil)),
			errOf(c.Put(ctx, "a", nil, store.Fence{Lock: "\xff", Token: 1})),
			errOf(c.Txn(ctx, store.Txn{Then: []store.Op{{}}})),
			errOf(c.Watch(ctx, "", store.WatchOptions{})),
			errOf(c.Watch(ctx, "a", store.WatchOptions{Snapshot: true, Revision: 1})),
			errOf(c.Range(ctx, store.RangeOptions{Limit: -1})),
			errOf(c.Range(ctx, store.RangeOptions{Start: "b", End: "a"})),
			errOf(c.SubscribeConfigSet(ctx, store.ConfigSelection{}, store.ConfigOptions{}, acceptSet)),
			errOf(c.SubscribeConfigSet(ctx, store.ConfigSelection{Entries: []string{"g"}}, store.ConfigOptions{}, acceptSet)),
			c.Lead(ctx, "no spaces", nil, testTimeout, func(context.Context, *store.Lock) error { return nil }),
			errOf(c.Lease(ctx, 10)),
			errOf(c.Lock(ctx, "no spaces", testTimeout)),
			errOf(c.Observe(ctx, "\xff")),
			errOf(c.SubscribeService(ctx, "no spaces")),
			errOf(c.SubscribeService(ctx, strings.Repeat("x", 2<<20))),
			errOf(c.SubscribeConfig(ctx, "g", "n", store.ConfigOptions{}, nil)),
			errOf(c.Register(ctx, instance("a", 70000, 1), testTimeout)),
			errOf(c.Register(ctx, instance("a", 80, -1), testTimeout)),
		} {
			f.is(err, store.ErrInvalidArgument, store.ErrNotApplied)
		}
		f.is(errOf(c.Put(ctx, "a", make([]byte, 2<<20))), store.ErrTooLarge, store.ErrNotApplied)
	})
}
