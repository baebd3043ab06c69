package store_test

import (
	"testing"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

const (
	subsets      = "subsets: {old: {version: 1}, new: {version: 2}}\n"
	rolledBack   = subsets + "routes: [{targets: [{subset: old, weight: 100}, {subset: new, weight: 0}]}]"
	halfToOthers = subsets + "routes: [{targets: [{subset: old, weight: 50}, {service: t, weight: 50}]}]"
)

var onlyOld = map[string]float64{"a:80": 100}

// registerVersions registers versions 1 and 2 of the service s, and one instance of t.
func (f *fixture) registerVersions(oldPort, newPort int) {
	a, b, c := instance("a", oldPort, 0), instance("b", newPort, 0), instance("c", 80, 0)
	a.Version, b.Version, c.Service = "1", "2", "t"
	for _, i := range []store.Instance{a, b, c} {
		must(f.admin.Register(f.ctx, i, testTimeout))
	}
}

func (f *fixture) applyPolicy(text string) { f.publishDraft(policyDraft("s", text)) }

func (f *fixture) awaitShares(service *store.Service, want map[string]float64) {
	f.Helper()
	f.eventually(func() bool { return hasShares(service, want) })
}

func TestPicksFollowPolicyAndListDoesNot(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.applyPolicy(rolledBack)
		f.registerVersions(80, 80)
		service := must(f.admin.SubscribeService(f.ctx, "s"))
		f.awaitInstances(service, "a", "b")
		f.equal(hasShares(service, onlyOld), true)
		f.applyPolicy("routes: [{target: {service: t}}]")
		f.awaitShares(service, map[string]float64{"c:80": 100})
		must(f.configs().Delete(f.ctx, &pb.ConfigDeleteRequest{Namespace: f.namespace, Allow: harms, Deletions: []*pb.ConfigDeletion{{Key: policyDraft("s", "").Key}}}))
		f.awaitShares(service, map[string]float64{"a:80": 50, "b:80": 50})
	})
}

func TestCacheHasPolicyAndItsTargets(t *testing.T) {
	parallel(t, func(f *fixture) {
		p, want := f.proxy(), map[string]float64{"a:80": 50, "c:80": 50}
		options := []store.Option{store.WithEndpoints(p.address), store.WithCA(""), store.WithServiceCache(f.TempDir())}
		f.registerVersions(80, 80)
		f.applyPolicy(halfToOthers)
		earlier := f.client(options...)
		f.awaitShares(must(earlier.SubscribeService(f.ctx, "s")), want)
		earlier.Close()
		p.disconnect()

		service := must(f.client(options...).SubscribeService(f.ctx, "s"))
		f.equal(hasShares(service, want) && service.Stale(), true)
		f.applyPolicy(rolledBack)
		p.inject(nil)
		f.awaitShares(service, onlyOld)
		f.equal(service.Stale(), false)
	})
}

func TestOlderMemberSendsAllRoutes(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		p.older = true
		f.registerVersions(80, 80)
		f.publishDraft(policyDraft("t", "timeout: 1s"))
		f.applyPolicy(subsets + "routes: [{match: {headers: {x: y}}, target: {service: t}}, {target: {subset: old}}]")
		f.awaitShares(must(f.clientVia(testTimeout, p).SubscribeService(f.ctx, "s")), onlyOld)
	})
}

func TestRolePicksWithWhatItMayRead(t *testing.T) {
	parallel(t, func(f *fixture) {
		grant := func(create bool, kind pb.AccessKind, name string) {
			must(pb.NewAccessClient(f.admin.Conn()).ChangeRole(f.ctx, &pb.ChangeRoleRequest{Name: f.namespace, Create: create, AddGrants: []*pb.Grant{{
				Namespace: f.namespace, Kind: kind, Actions: []pb.AccessAction{pb.AccessAction_ACCESS_ACTION_READ},
				Names: &pb.KeySelector{Kind: &pb.KeySelector_Key{Key: []byte(name)}},
			}}}))
		}
		f.registerVersions(80, 80)
		f.applyPolicy(halfToOthers)
		grant(true, pb.AccessKind_ACCESS_KIND_SERVICES, "s")
		service := must(f.client(store.WithToken(f.token("t", f.namespace))).SubscribeService(f.ctx, "s"))
		f.equal(hasShares(service, map[string]float64{"a:80": 50, "b:80": 50}) && !service.Stale(), true)
		grant(false, pb.AccessKind_ACCESS_KIND_CONFIGURATION, "store.traffic/s")
		f.awaitShares(service, onlyOld)
		f.equal(service.Stale(), true) // It may not read t.
	})
}
