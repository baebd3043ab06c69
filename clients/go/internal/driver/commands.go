package main

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"store.dev/store"
)

var commands = map[string]func(*request, context.Context) ([]any, error){
	"put":        (*request).put,
	"get":        (*request).get,
	"delete":     (*request).delete,
	"swap":       (*request).swap,
	"fenced-put": (*request).fencedPut,
	"watch":      (*request).watch,
	"mirror":     (*request).mirror,
	"stall":      (*request).stall,
	"resume":     (*request).resume,
	"lease":      (*request).lease,
	"register":   (*request).register,
	"drain":      (*request).drain,
	"instances":  (*request).instances,
	"pick":       (*request).pick,
	"config":     (*request).config,
	"lock":       (*request).lock,
	"campaign":   (*request).campaign,
	"observe":    (*request).observe,
	"stale":      (*request).stale,
	"close":      (*request).close,
}

func (r *request) put(ctx context.Context) ([]any, error) {
	var options []store.PutOption
	if len(r.args) > 2 {
		options = append(options, store.WithLease(r.number(2)))
	}
	revision, err := r.client.Put(ctx, r.args[0], []byte(r.args[1]), options...)
	return []any{revision}, err
}

func (r *request) get(ctx context.Context) ([]any, error) {
	entry, found, err := r.client.Get(ctx, r.args[0])
	if !found {
		return nil, err
	}
	return []any{string(entry.Value), entry.Version}, nil
}

func (r *request) delete(ctx context.Context) ([]any, error) {
	revision, err := r.client.Delete(ctx, r.args[0])
	return []any{revision}, err
}

func (r *request) swap(ctx context.Context) ([]any, error) {
	result, err := r.client.Txn(ctx, store.Txn{
		If:   []store.Condition{store.ValueIs(r.args[0], []byte(r.args[1]))},
		Then: []store.Op{store.OpPut(r.args[0], []byte(r.args[2]))},
	})
	return []any{result.Succeeded}, err
}

func (r *request) fencedPut(ctx context.Context) ([]any, error) {
	revision, err := r.client.Put(ctx, r.args[2], []byte(r.args[3]), store.Fence{Lock: r.args[0], Token: r.number(1)})
	return []any{revision}, err
}

func (r *request) watch(ctx context.Context) ([]any, error) {
	return r.watching(r.client.Watch(ctx, r.args[0], store.WatchOptions{Prefix: true, Revision: r.number(1)}))
}

func (r *request) mirror(ctx context.Context) ([]any, error) {
	return r.watching(r.client.Watch(ctx, r.args[0], store.WatchOptions{Prefix: true, Snapshot: true}))
}

func (r *request) stall(context.Context) ([]any, error) {
	r.target().setStalled(true)
	return nil, nil
}

func (r *request) resume(context.Context) ([]any, error) {
	r.target().setStalled(false)
	return nil, nil
}

func (r *request) lease(ctx context.Context) ([]any, error) {
	lease, err := r.client.Lease(ctx, r.duration(0))
	if err != nil {
		return nil, err
	}
	r.keep(lease)
	r.reportLoss(lease.Context())
	return []any{lease.ID()}, nil
}

func (r *request) register(ctx context.Context) ([]any, error) {
	instance := store.Instance{Service: r.args[0], ID: r.args[1], Address: "127.0.0.1", Port: int(r.number(2)), Weight: int(r.number(3))}
	registration, err := r.client.Register(ctx, instance, r.duration(4))
	r.keep(registration)
	return nil, err
}

func (r *request) drain(ctx context.Context) ([]any, error) {
	return nil, r.target().kept().(*store.Registration).Drain(ctx, r.duration(1))
}

func (r *request) instances(ctx context.Context) ([]any, error) {
	service, err := r.client.SubscribeService(ctx, r.args[0])
	if err != nil {
		return nil, err
	}
	r.keep(service)
	go listen(r, service.Next, func(instances []store.Instance) {
		slices.SortFunc(instances, func(a, b store.Instance) int { return cmp.Compare(a.ID, b.ID) })
		var ids []any
		for _, instance := range instances {
			ids = append(ids, instance.ID)
		}
		r.event("instances", ids...)
	})
	return nil, nil
}

func (r *request) pick(context.Context) ([]any, error) {
	var ids []any
	for range r.number(1) {
		instance, err := r.target().kept().(*store.Service).Pick()
		if err != nil {
			return nil, err
		}
		ids = append(ids, instance.ID)
	}
	return ids, nil
}

func (r *request) config(ctx context.Context) ([]any, error) {
	options := store.ConfigOptions{InstanceID: r.args[2], CacheDir: r.args[3]}
	subscription, err := r.client.SubscribeConfig(ctx, r.args[0], r.args[1], options, func(_ context.Context, config store.Config) error {
		switch {
		case config.Deleted:
			r.event("deleted")
		case config.Content() == "bad":
			r.event("rejected", config.Version)
			return errors.New("the content is bad")
		default:
			r.event("applied", config.Version, config.Content())
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	r.keep(subscription)
	context.AfterFunc(subscription.Context(), func() { r.reportFailure(context.Cause(subscription.Context())) })
	return nil, nil
}

func (r *request) lock(ctx context.Context) ([]any, error) {
	return r.holding(r.client.Lock(ctx, r.args[0], r.duration(1)))
}

func (r *request) campaign(ctx context.Context) ([]any, error) {
	return r.holding(r.client.Campaign(ctx, r.args[0], []byte(r.args[1]), r.duration(2)))
}

func (r *request) observe(ctx context.Context) ([]any, error) {
	observer, err := r.client.Observe(ctx, r.args[0])
	if err != nil {
		return nil, err
	}
	r.keep(observer)
	go listen(r, observer.Next, func(leader *store.Leader) {
		if leader == nil {
			r.event("leader")
		} else {
			r.event("leader", string(leader.Value))
		}
	})
	return nil, nil
}

func (r *request) stale(context.Context) ([]any, error) {
	return []any{r.target().kept().(interface{ Stale() bool }).Stale()}, nil
}

func (r *request) close(ctx context.Context) ([]any, error) {
	switch resource := r.target().kept().(type) {
	case *store.Lease:
		return nil, resource.Revoke(ctx)
	case *store.Lock:
		return nil, resource.Unlock(ctx)
	case *store.Registration:
		return nil, resource.Deregister(ctx)
	case interface{ Close() }:
		resource.Close()
	default:
		r.target().cancel() // The request is still waiting.
	}
	return nil, nil
}

func (r *request) holding(lock *store.Lock, err error) ([]any, error) {
	if err != nil {
		return nil, err
	}
	r.keep(lock)
	r.reportLoss(lock.Context())
	return []any{lock.Fence().Token}, nil
}

func (r *request) watching(watch *store.Watch, err error) ([]any, error) {
	if err != nil {
		return nil, err
	}
	r.keep(watch)
	go listen(r, watch.Next, func(update store.WatchUpdate) {
		if update.Snapshot {
			var keys []any
			for _, entry := range update.Entries {
				keys = append(keys, entry.Key)
			}
			r.event("snapshot", keys...)
		}
		for _, event := range update.Events {
			if event.Deleted {
				r.event("delete", event.Key, event.ModRevision)
			} else {
				r.event("put", event.Key, event.ModRevision)
			}
		}
	})
	return nil, nil
}
