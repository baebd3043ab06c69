// Runs Prometheus' Consul service discovery against the address in the arguments, and prints its targets until it is stopped.
package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"sort"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/discovery"
	"github.com/prometheus/prometheus/discovery/consul"
	"github.com/prometheus/prometheus/discovery/targetgroup"
)

func main() {
	config := consul.DefaultSDConfig
	config.Server = os.Args[1]
	config.Services = []string{os.Args[2]}
	config.RefreshInterval = model.Duration(time.Second)
	registry := prometheus.NewRegistry()
	refresh := discovery.NewRefreshMetrics(registry)
	found, err := config.NewDiscoverer(discovery.DiscovererOptions{
		Logger:  slog.New(slog.NewTextHandler(os.Stderr, nil)),
		Metrics: config.NewDiscovererMetrics(registry, refresh),
		SetName: "consul",
	})
	if err != nil {
		panic(err)
	}
	groups := make(chan []*targetgroup.Group)
	go found.Run(context.Background(), groups)
	for some := range groups {
		for _, group := range some {
			targets := []string{}
			for _, target := range group.Targets {
				targets = append(targets, fmt.Sprint(target[model.AddressLabel], " ", target["__meta_consul_health"]))
			}
			sort.Strings(targets)
			fmt.Println(group.Source, targets)
		}
	}
}
