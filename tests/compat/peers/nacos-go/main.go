// Runs the commands of the test class Application with Nacos' Go client.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/config_client"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

type driver struct {
	naming naming_client.INamingClient
	config config_client.IConfigClient
}

func main() {
	settings := vo.NacosClientParam{ClientConfig: constant.NewClientConfig(
		constant.WithUsername(os.Getenv("USERNAME")),
		constant.WithPassword(os.Getenv("PASSWORD")),
		constant.WithCacheDir("cache"),
		constant.WithLogDir("log"),
		// By default the client hides an empty list, which the tests must see.
		constant.WithUpdateCacheWhenEmpty(true),
	)}
	for server := range strings.SplitSeq(os.Getenv("SERVERS"), ",") {
		address := netip.MustParseAddrPort(server)
		settings.ServerConfigs = append(settings.ServerConfigs,
			*constant.NewServerConfig(address.Addr().String(), uint64(address.Port())))
	}
	naming, namingErr := clients.NewNamingClient(settings)
	config, configErr := clients.NewConfigClient(settings)
	if err := errors.Join(namingErr, configErr); err != nil {
		log.Fatal(err)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.SplitN(input.Text(), " ", 3)
		if reply, err := (driver{naming, config}).run(words[0], words[1], words[len(words)-1]); err != nil {
			fmt.Println("reply error", err)
		} else {
			fmt.Println("reply", reply)
		}
	}
}

func (d driver) run(command, name, value string) (string, error) {
	entry := vo.ConfigParam{DataId: name, Group: "shop", Content: value}
	ip := os.Getenv("OWN_ADDRESS")
	port, _ := strconv.ParseUint(value, 10, 16)
	switch command {
	case "register":
		return outcome(d.naming.RegisterInstance(vo.RegisterInstanceParam{
			ServiceName: name, Ip: ip, Port: port, Weight: 2.5, Metadata: map[string]string{"stage": "blue"},
			Enable: true, Healthy: true, Ephemeral: true,
		}))
	case "deregister":
		return outcome(d.naming.DeregisterInstance(
			vo.DeregisterInstanceParam{ServiceName: name, Ip: ip, Port: port, Ephemeral: true}))
	case "list":
		instances, err := d.naming.SelectAllInstances(vo.SelectAllInstancesParam{ServiceName: name})
		return healthy(instances), err
	case "subscribe":
		return "ok", d.naming.Subscribe(&vo.SubscribeParam{
			ServiceName:       name,
			SubscribeCallback: func(all []model.Instance, _ error) { fmt.Println("instances", name, healthy(all)) },
		})
	case "get":
		return d.config.GetConfig(entry)
	case "publish":
		return outcome(d.config.PublishConfig(entry))
	case "remove":
		return outcome(d.config.DeleteConfig(entry))
	case "listen":
		entry.OnChange = func(_, _, _, content string) { fmt.Println("content", name, content) }
		return "ok", d.config.ListenConfig(entry)
	}
	return "", fmt.Errorf("unknown command %s", command)
}

func outcome(done bool, err error) (string, error) {
	if done {
		return "ok", err
	}
	return "error", err
}

func healthy(instances []model.Instance) string {
	var addresses []string
	for _, instance := range instances {
		if instance.Healthy {
			addresses = append(addresses, fmt.Sprintf("%s:%d", instance.Ip, instance.Port))
		}
	}
	slices.Sort(addresses)
	return strings.Join(addresses, ",")
}
