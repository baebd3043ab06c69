package store_test

import (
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
		watch := must(f.admin.Watch(f.ctx, "k", store.WatchOptions{Prefix: true, Snapshot: true}))
		f.equal(len(must(watch.Next(f.ctx)).Entries), 5)
		must(f.admin.Txn(f.ctx, store.Txn{Then: []store.Op{store.OpDeletePrefix("k")}}))
		events := must(watch.Next(f.ctx)).Events
		f.equal([]any{len(events), events[0].Deleted}, "[5 true]")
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
