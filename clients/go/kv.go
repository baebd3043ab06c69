package store

import (
	"context"

	pb "store.dev/store/storev1"
)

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
	reply, err := pb.NewKVClient(c.calls()).Get(ctx, &pb.GetRequest{Namespace: c.namespace, Key: []byte(key)})
	return toEntry(reply.GetEntry()), reply.GetEntry() != nil, err
}

// List reads all keys with a prefix, in key order and at one revision. Each page has the full timeout.
func (c *Client) List(ctx context.Context, prefix string) (entries []Entry, revision int64, err error) {
	var continuation []byte
	for {
		page := &pb.Range{Keys: selectPrefix(prefix), Continuation: continuation}
		reply, err := pb.NewKVClient(c.calls()).Range(ctx, &pb.RangeRequest{Namespace: c.namespace, Range: page})
		if err != nil {
			return nil, 0, err
		}
		entries = appendEntries(entries, reply.Result.GetEntries())
		if continuation = reply.Result.GetContinuation(); len(continuation) == 0 {
			return entries, reply.Result.GetRevision(), nil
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
