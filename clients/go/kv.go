package store

import (
	"context"

	pb "store.dev/store/storev1"
)

const maxPageEntries = 10_000

// Entry is a key with its value.
type Entry struct {
	Key            string
	Value          []byte
	Version        int64 // The number of puts since the key was created.
	CreateRevision int64
	ModRevision    int64
	LeaseID        int64 // 0 if the key has no lease.
}

func toEntry(kv *pb.KeyValue) Entry {
	return Entry{
		Key: string(kv.GetKey()), Value: kv.GetValue(), Version: kv.GetVersion(),
		CreateRevision: kv.GetCreateRevision(), ModRevision: kv.GetModRevision(), LeaseID: kv.GetLeaseId(),
	}
}

func appendEntries(entries []Entry, kvs []*pb.KeyValue) []Entry {
	for _, kv := range kvs {
		entries = append(entries, toEntry(kv))
	}
	return entries
}

func selectKey(key string) *pb.KeySelector {
	return &pb.KeySelector{Kind: &pb.KeySelector_Key{Key: []byte(key)}}
}

func selectPrefix(prefix string) *pb.KeySelector {
	return &pb.KeySelector{Kind: &pb.KeySelector_Prefix{Prefix: []byte(prefix)}}
}

// Get reads a key. The read is linearizable.
func (c *Client) Get(ctx context.Context, key string) (entry Entry, found bool, err error) {
	return c.GetAt(ctx, key, 0)
}

// GetAt reads a key as it was at a revision; 0 means the current one. It fails with [ErrCompacted] if that is too old.
func (c *Client) GetAt(ctx context.Context, key string, revision int64) (entry Entry, found bool, err error) {
	reply, err := pb.NewKVClient(c.calls()).Get(ctx, &pb.GetRequest{Namespace: c.namespace, Key: []byte(key), Revision: revision})
	return toEntry(reply.GetEntry()), reply.GetEntry() != nil, err
}

// List reads all keys with a prefix, in key order and at one revision. Each page has the full timeout.
func (c *Client) List(ctx context.Context, prefix string) (entries []Entry, revision int64, err error) {
	result, err := c.Range(ctx, RangeOptions{Prefix: prefix})
	return result.Entries, result.Revision, err
}

// RangeOptions select the keys of [Client.Range]. The zero value selects all keys, and conditions add up.
type RangeOptions struct {
	Prefix     string
	Start, End string // From Start, up to but not including End. An empty End means no bound.
	Limit      int    // 0 means no limit.
	Revision   int64  // 0 means the current one.
	Descending bool
	KeysOnly   bool
}

// RangeResult is the result of [Client.Range].
type RangeResult struct {
	Entries  []Entry
	Revision int64
	More     bool // The limit has left keys out.
}

// selector returns false if no key can match.
func (o RangeOptions) selector() (*pb.KeySelector, bool) {
	if o.Start == "" && o.End == "" {
		return selectPrefix(o.Prefix), true
	}
	start, end := []byte(max(o.Start, o.Prefix)), []byte(o.End)
	afterPrefix := []byte(o.Prefix)
	for len(afterPrefix) > 0 && afterPrefix[len(afterPrefix)-1] == 0xff {
		afterPrefix = afterPrefix[:len(afterPrefix)-1]
	}
	if len(afterPrefix) > 0 {
		if afterPrefix[len(afterPrefix)-1]++; o.End == "" || string(afterPrefix) < o.End {
			end = afterPrefix
		}
	}
	if len(end) > 0 && string(start) >= string(end) {
		return selectPrefix(o.Prefix), false
	}
	return &pb.KeySelector{Kind: &pb.KeySelector_Span{Span: &pb.KeySpan{Start: start, End: end}}}, true
}

// Range reads keys in key order and at one revision. Each page has the full timeout.
func (c *Client) Range(ctx context.Context, options RangeOptions) (result RangeResult, err error) {
	if options.Limit < 0 || options.End != "" && options.End < options.Start {
		return result, errorf(ErrInvalidArgument, "Limit is negative, or End is before Start")
	}
	keys, mayMatch := options.selector()
	page := &pb.Range{Keys: keys, Limit: int64(min(options.Limit, maxPageEntries)), Revision: options.Revision, KeysOnly: options.KeysOnly}
	if options.Descending {
		page.SortOrder = pb.SortOrder_SORT_ORDER_DESCENDING
	}
	if !mayMatch { // The result still has a revision.
		page.Limit, page.KeysOnly = 1, true
	}
	for {
		reply, err := pb.NewKVClient(c.calls()).Range(ctx, &pb.RangeRequest{Namespace: c.namespace, Range: page})
		if err != nil {
			return RangeResult{}, err
		}
		if result.Revision = reply.Result.GetRevision(); !mayMatch {
			return result, nil
		}
		result.Entries = appendEntries(result.Entries, reply.Result.GetEntries())
		if options.Limit > 0 && len(result.Entries) >= options.Limit {
			result.More = reply.Result.GetMore() || len(result.Entries) > options.Limit
			result.Entries = result.Entries[:options.Limit]
			return result, nil
		}
		if page.Continuation = reply.Result.GetContinuation(); len(page.Continuation) == 0 {
			return result, nil
		}
	}
}

// PutOption is an option of a put: [WithLease] or a [Fence].
type PutOption interface{ applyTo(*pb.Put) }

// WithLease attaches the key to a lease, so that it is deleted when the lease expires or is revoked.
func WithLease(id int64) PutOption { return leaseOption(id) }

type leaseOption int64

func (id leaseOption) applyTo(put *pb.Put) { put.LeaseId = int64(id) }

// Fence makes a write fail with [ErrLockNotHeld] unless the fencing token holds the lock when the write is applied.
type Fence struct {
	Lock  string
	Token int64
}

func (f Fence) applyTo(put *pb.Put) { put.RequiredLocks = append(put.RequiredLocks, f.guard()) }

func (f Fence) guard() *pb.LockGuard { return &pb.LockGuard{Name: f.Lock, Token: f.Token} }

func newPut(key string, value []byte, options []PutOption) *pb.Put {
	put := &pb.Put{Key: []byte(key), Value: value}
	for _, option := range options {
		option.applyTo(put)
	}
	return put
}

// Put writes a key.
func (c *Client) Put(ctx context.Context, key string, value []byte, options ...PutOption) (revision int64, err error) {
	reply, err := write(ctx, c.calls(), func(conn caller, id *pb.OperationId) (*pb.PutResponse, error) {
		return pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Namespace: c.namespace, Operation: id, Put: newPut(key, value, options)})
	})
	return reply.GetHeader().GetRevision(), err
}

// Delete deletes a key. If the key does not exist, it returns the current revision.
func (c *Client) Delete(ctx context.Context, key string, fences ...Fence) (revision int64, err error) {
	deletion := &pb.Delete{Keys: selectKey(key), RequiredLocks: mapSlice(fences, Fence.guard)}
	reply, err := write(ctx, c.calls(), func(conn caller, id *pb.OperationId) (*pb.DeleteResponse, error) {
		return pb.NewKVClient(conn).Delete(ctx, &pb.DeleteRequest{Namespace: c.namespace, Operation: id, Delete: deletion})
	})
	return reply.GetHeader().GetRevision(), err
}

func mapSlice[A, B any](from []A, convert func(A) B) []B {
	to := make([]B, len(from))
	for i, element := range from {
		to[i] = convert(element)
	}
	return to
}
