// Tests HashiCorp's Go client for Consul against the address in CONSUL_HTTP_ADDR.
package main

import (
	"fmt"
	"log"
	"os"
	"time"

	"github.com/hashicorp/consul/api/v2"
)

func must[T any](what string) func(T, error) T {
	return func(value T, err error) T {
		if err != nil {
			log.Fatalf("%s: %v", what, err)
		}
		return value
	}
}

func check(what string, found, expected any) {
	if fmt.Sprint(found) != fmt.Sprint(expected) {
		log.Fatalf("%s: %v (expected: %v)", what, found, expected)
	}
}

func main() {
	name := os.Args[1]
	client := must[*api.Client]("client")(api.NewClient(api.DefaultConfig()))
	keys(client, name)
	locks(client, name)
	services(client, name)
	fmt.Println("all as documented")
}

func keys(client *api.Client, name string) {
	kv := client.KV()
	if _, err := kv.Put(&api.KVPair{Key: name + "/a", Value: []byte("1"), Flags: 42}, nil); err != nil {
		log.Fatal(err)
	}
	pair, meta, err := kv.Get(name+"/a", nil)
	if err != nil || pair == nil {
		log.Fatal("get: ", pair, err)
	}
	check("value", string(pair.Value), "1")
	check("flags", pair.Flags, 42)
	go func() {
		time.Sleep(200 * time.Millisecond)
		kv.Put(&api.KVPair{Key: name + "/b,c d%/e", Value: []byte("2")}, nil)
	}()
	list, later, err := kv.List(name+"/", &api.QueryOptions{WaitIndex: meta.LastIndex, WaitTime: 20 * time.Second})
	if err != nil {
		log.Fatal("blocking query: ", err)
	}
	check("blocking query", len(list), 2)
	check("index rises", later.LastIndex > meta.LastIndex, true)
	check("odd key", list[1].Key, name+"/b,c d%/e")
	pair.Value = []byte("3")
	won, _, err := kv.CAS(pair, nil)
	check("cas", fmt.Sprint(won, err), "true <nil>")
	won, _, err = kv.CAS(pair, nil)
	check("cas again", fmt.Sprint(won, err), "false <nil>")
	ok, result, _, err := kv.Txn(api.KVTxnOps{
		{Verb: api.KVSet, Key: name + "/t", Value: []byte("4")},
		{Verb: api.KVGet, Key: name + "/t"},
	}, nil)
	check("txn", fmt.Sprint(ok, " ", err, " ", string(result.Results[1].Value)), "true <nil> 4")
	ok, result, _, err = kv.Txn(api.KVTxnOps{{Verb: api.KVCheckNotExists, Key: name + "/t"}}, nil)
	check("refused txn", fmt.Sprint(ok, err, len(result.Errors)), "false <nil> 1")
	if _, err := kv.DeleteTree(name+"/", nil); err != nil {
		log.Fatal(err)
	}
}

func locks(client *api.Client, name string) {
	first := must[*api.Lock]("lock")(client.LockOpts(&api.LockOptions{Key: name + "/lock", SessionTTL: "10s", LockDelay: time.Millisecond}))
	second := must[*api.Lock]("lock")(client.LockOpts(&api.LockOptions{Key: name + "/lock", SessionTTL: "10s"}))
	lost := must[<-chan struct{}]("lock")(first.Lock(nil))
	taken := make(chan error, 1)
	go func() {
		_, err := second.Lock(nil)
		taken <- err
	}()
	select {
	case <-taken:
		log.Fatal("two clients hold the lock")
	case <-lost:
		log.Fatal("a lock was lost")
	case <-time.After(300 * time.Millisecond):
	}
	if err := first.Unlock(); err != nil {
		log.Fatal("unlock: ", err)
	}
	check("next waiter", <-taken, nil)
	if err := second.Unlock(); err != nil {
		log.Fatal("unlock: ", err)
	}
	semaphore := must[*api.Semaphore]("semaphore")(client.SemaphorePrefix(name+"/semaphore", 2))
	must[<-chan struct{}]("acquire")(semaphore.Acquire(nil))
	if err := semaphore.Release(); err != nil {
		log.Fatal("release: ", err)
	}
}

func services(client *api.Client, name string) {
	agent := client.Agent()
	err := agent.ServiceRegister(&api.AgentServiceRegistration{
		ID: name + "-1", Name: name, Tags: []string{"t"}, Address: "10.0.0.1", Port: 80, Meta: map[string]string{"k": "v"},
		Check: &api.AgentServiceCheck{TTL: "20s", DeregisterCriticalServiceAfter: "1m"},
	})
	if err != nil {
		log.Fatal("register: ", err)
	}
	entries, meta, err := client.Health().Service(name, "t", true, nil)
	check("not passing yet", fmt.Sprint(len(entries), err), "0 <nil>")
	go func() {
		time.Sleep(200 * time.Millisecond)
		if err := agent.UpdateTTL("service:"+name+"-1", "fine", api.HealthPassing); err != nil {
			log.Fatal("update: ", err)
		}
	}()
	entries, _, err = client.Health().Service(name, "t", true, &api.QueryOptions{WaitIndex: meta.LastIndex, WaitTime: 20 * time.Second, Filter: `Service.Meta.k == "v"`})
	check("passing", fmt.Sprint(len(entries), err), "1 <nil>")
	check("checks", entries[0].Checks.AggregatedStatus(), "passing")
	names, _, err := client.Catalog().Services(nil)
	check("catalog", fmt.Sprint(names[name], err), "[t] <nil>")
	own := must[map[string]*api.AgentService]("agent")(agent.Services())
	check("own", own[name+"-1"].Port, 80)
	status, _, err := agent.AgentHealthServiceByID(name + "-1")
	check("health of one instance", fmt.Sprint(status, " ", err), "passing <nil>")
	self := must[map[string]map[string]interface{}]("self")(agent.Self())
	check("datacenter", self["Config"]["Datacenter"], "dc1")
	if err := agent.EnableServiceMaintenance(name+"-1", "disk"); err != nil {
		log.Fatal("maintenance: ", err)
	}
	entries, _, _ = client.Health().Service(name, "", true, nil)
	check("in maintenance", len(entries), 0)
	if err := agent.ServiceDeregister(name + "-1"); err != nil {
		log.Fatal("deregister: ", err)
	}
	leader := must[string]("leader")(client.Status().Leader())
	check("leader", leader != "", true)
}
