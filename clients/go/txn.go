package store

import (
	"context"

	pb "store.dev/store/storev1"
)

// Txn is a transaction. It applies Then if all conditions hold, and Else otherwise, at one revision.
type Txn struct {
	If         []Condition
	Then, Else []Op
	Fences     []Fence
}

// Condition is a condition of a [Txn].
type Condition struct{ compare *pb.Compare }

// ValueIs holds if the key exists and has the value.
func ValueIs(key string, value []byte) Condition {
	return Condition{&pb.Compare{Keys: selectKey(key), Target: &pb.Compare_Value{Value: value}}}
}

// ModRevisionIs holds if the key was last put at the revision. A missing key has the revision 0.
func ModRevisionIs(key string, revision int64) Condition {
	return Condition{&pb.Compare{Keys: selectKey(key), Target: &pb.Compare_ModRevision{ModRevision: revision}}}
}

// Exists holds if the key exists.
func Exists(key string) Condition {
	return Condition{&pb.Compare{Keys: selectKey(key), Target: &pb.Compare_Exists{Exists: true}}}
}

// Missing holds if the key does not exist.
func Missing(key string) Condition { return ModRevisionIs(key, 0) }

// Op is an operation of a [Txn].
type Op struct{ op *pb.TxnOp }

// OpGet reads a key.
func OpGet(key string) Op {
	return Op{&pb.TxnOp{Op: &pb.TxnOp_Range{Range: &pb.Range{Keys: selectKey(key)}}}}
}

// OpPut writes a key.
func OpPut(key string, value []byte, options ...PutOption) Op {
	return Op{&pb.TxnOp{Op: &pb.TxnOp_Put{Put: newPut(key, value, options)}}}
}

// OpDelete deletes a key.
func OpDelete(key string) Op {
	return Op{&pb.TxnOp{Op: &pb.TxnOp_Delete{Delete: &pb.Delete{Keys: selectKey(key)}}}}
}

// OpDeletePrefix deletes all keys with a prefix.
func OpDeletePrefix(prefix string) Op {
	return Op{&pb.TxnOp{Op: &pb.TxnOp_Delete{Delete: &pb.Delete{Keys: selectPrefix(prefix)}}}}
}

// TxnResult is the result of a transaction.
type TxnResult struct {
	Succeeded bool // Whether all conditions held.
	Revision  int64
	Entries   []Entry  // The keys that OpGet found, in the order of the operations.
	Deleted   int64    // The number of deleted keys.
	Reads     []*Entry // One element for each OpGet that ran, which is nil if the key is missing.
}

// Txn runs a transaction.
func (c *Client) Txn(ctx context.Context, txn Txn) (TxnResult, error) {
	unwrap := func(o Op) *pb.TxnOp { return o.op }
	request := &pb.Txn{
		Compares:      mapSlice(txn.If, func(c Condition) *pb.Compare { return c.compare }),
		Then:          mapSlice(txn.Then, unwrap),
		Otherwise:     mapSlice(txn.Else, unwrap),
		RequiredLocks: mapSlice(txn.Fences, Fence.guard),
	}
	reply, err := write(ctx, c.calls(), func(conn caller, id *pb.OperationId) (*pb.TxnResponse, error) {
		return pb.NewKVClient(conn).Txn(ctx, &pb.TxnRequest{Namespace: c.namespace, Operation: id, Txn: request})
	})
	result := TxnResult{Succeeded: reply.GetResult().GetSucceeded(), Revision: reply.GetHeader().GetRevision()}
	for _, op := range reply.GetResult().GetResults() {
		result.Entries = appendEntries(result.Entries, op.GetRange().GetEntries())
		if found := op.GetRange().GetEntries(); len(found) > 0 {
			entry := toEntry(found[0])
			result.Reads = append(result.Reads, &entry)
		} else if op.GetRange() != nil {
			result.Reads = append(result.Reads, nil)
		}
		result.Deleted += op.GetDelete().GetDeleted()
	}
	return result, err
}
