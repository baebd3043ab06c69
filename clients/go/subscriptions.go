package store

import (
	"context"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

const (
	inboxMessages        = 256
	inboxBytes           = 8 << 20
	maxSubscriptionBytes = 64 << 10
)

// subscriptionStream is the gRPC stream that all subscriptions on one link share. It ends with its last subscription,
// and never reconnects: each subscription resumes by itself, from the state that it has.
type subscriptionStream struct {
	link     *link
	token    *loadedToken
	ctx      context.Context
	cancel   context.CancelCauseFunc
	commands chan *pb.SubscriptionCommand

	// Guarded by link.subscriptionsMu.
	lastID int64
	active map[int64]*subscription
}

// subscription is one subscription on one stream.
type subscription struct {
	stream *subscriptionStream
	id     int64
	inbox  chan *pb.SubscriptionUpdate
	bytes  atomic.Int64 // The size of the updates in the inbox.
	done   <-chan struct{}
	first  *pb.SubscriptionUpdate // Has been taken from the inbox, but not yet returned.

	// The stream must not wait for a subscriber that runs the application's code. It closes a full inbox instead, and
	// the subscriber starts again after the last update in it.
	mayBlock   bool
	overflowed bool // Only the stream's reader uses it.
}

// checkRequest refuses a request that gRPC cannot send, which would fail the whole stream.
func checkRequest(r *resumable, request proto.Message) error {
	if encoded, err := proto.Marshal(request); err != nil || len(encoded) > maxSubscriptionBytes {
		return errorf(ErrInvalidArgument, "%s: names and labels must be UTF-8, and at most 64 KiB in total", r.what)
	}
	return nil
}

// subscribe starts a subscription, and waits for its first update. It lasts until ctx ends.
func (r *resumable) subscribe(ctx context.Context, start *pb.SubscriptionCommand) (*subscription, error) {
	if err := checkRequest(r, start); err != nil {
		return nil, err
	}
	return open(ctx, r, func(ctx context.Context, a *attempt) (sub *subscription, err error) {
		sub = r.client.joinStream(ctx, a.link, a.token, start.GetConfig() != nil)
		sub.send(ctx, &pb.SubscriptionCommand{Command: start.Command})
		context.AfterFunc(ctx, sub.close)
		sub.first, err = sub.next(ctx, nil)
		return sub, err
	})
}

// joinStream adds a subscription to the link's stream, which it opens if necessary.
func (c *Client) joinStream(ctx context.Context, l *link, token *loadedToken, mayBlock bool) *subscription {
	l.subscriptionsMu.Lock()
	defer l.subscriptionsMu.Unlock()
	s := l.subscriptions
	if s != nil && s.token != token {
		s.cancel(errRestart) // A stream keeps the permissions of the token that opened it.
	}
	if s == nil || s.ctx.Err() != nil {
		s = &subscriptionStream{link: l, token: token, commands: make(chan *pb.SubscriptionCommand, 64), active: map[int64]*subscription{}}
		s.ctx, s.cancel = context.WithCancelCause(c.ctx)
		l.subscriptions = s
		c.spawn(func() { s.cancel(s.run(c)) })
	}
	return s.join(ctx, mayBlock)
}

// add starts a subscription that must reach the same member as the stream's others. It lasts until ctx ends.
func (s *subscriptionStream) add(ctx context.Context, start *pb.SubscriptionCommand) *subscription {
	s.link.subscriptionsMu.Lock()
	sub := s.join(ctx, false)
	s.link.subscriptionsMu.Unlock()
	sub.send(ctx, start)
	context.AfterFunc(ctx, sub.close)
	return sub
}

// join needs link.subscriptionsMu.
func (s *subscriptionStream) join(ctx context.Context, mayBlock bool) *subscription {
	s.lastID++
	sub := &subscription{
		stream: s, id: s.lastID, mayBlock: mayBlock,
		inbox: make(chan *pb.SubscriptionUpdate, inboxMessages), done: ctx.Done(),
	}
	s.active[sub.id] = sub
	return sub
}

func (s *subscriptionStream) run(c *Client) error {
	stream, err := pb.NewSubscriptionsClient(s.link.calls).Subscribe((&credential{token: s.token}).in(s.ctx))
	if err != nil {
		return translate(err, false)
	}
	c.spawn(func() { s.writeCommands(stream) })
	for {
		message, err := stream.Recv()
		if err != nil {
			return err
		}
		for _, update := range message.Updates {
			s.link.subscriptionsMu.Lock()
			sub := s.active[update.Id]
			s.link.subscriptionsMu.Unlock()
			if sub != nil && !sub.overflowed {
				sub.deliver(update)
			}
		}
	}
}

func (s *subscriptionStream) writeCommands(stream pb.Subscriptions_SubscribeClient) {
	for {
		select {
		case command := <-s.commands:
			if stream.Send(&pb.SubscribeRequest{Commands: []*pb.SubscriptionCommand{command}}) != nil {
				return // Recv returns the status.
			}
		case <-s.ctx.Done():
			return
		}
	}
}

func (sub *subscription) deliver(update *pb.SubscriptionUpdate) {
	if sub.mayBlock && (len(sub.inbox) == inboxMessages || sub.bytes.Load() > inboxBytes) {
		sub.overflowed = true
		close(sub.inbox)
		return
	}
	sub.bytes.Add(int64(proto.Size(update)))
	select {
	case sub.inbox <- update:
	case <-sub.done:
	}
}

// send queues a command. If the stream or ctx has ended, next reports that.
func (sub *subscription) send(ctx context.Context, command *pb.SubscriptionCommand) {
	command.Id = sub.id
	select {
	case sub.stream.commands <- command:
	case <-sub.stream.ctx.Done():
	case <-ctx.Done():
	}
}

// next waits for an update, or returns nil when wake fires. Updates that have arrived come before any error.
func (sub *subscription) next(ctx context.Context, wake <-chan time.Time) (*pb.SubscriptionUpdate, error) {
	if first := sub.first; first != nil {
		sub.first = nil
		return first, nil
	}
	streamDone, done := sub.stream.ctx.Done(), ctx.Done()
	if len(sub.inbox) > 0 {
		streamDone, done = nil, nil
	}
	select {
	case update, open := <-sub.inbox:
		if !open {
			return nil, errRestart
		}
		sub.bytes.Add(-int64(proto.Size(update)))
		if failure := update.GetError(); failure != nil {
			return nil, &Error{Code: Code(failure.Reason), Message: failure.Message, Details: failure.Metadata}
		}
		return update, nil
	case <-wake:
		return nil, nil
	case <-streamDone:
		return nil, context.Cause(sub.stream.ctx)
	case <-done:
		return nil, context.Cause(ctx)
	}
}

func (sub *subscription) close() {
	s := sub.stream
	s.link.subscriptionsMu.Lock()
	if delete(s.active, sub.id); len(s.active) == 0 {
		s.cancel(nil)
	}
	s.link.subscriptionsMu.Unlock()
	sub.send(s.ctx, &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Cancel{Cancel: true}})
}
