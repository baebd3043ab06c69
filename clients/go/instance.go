package store

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"strconv"

	pb "store.dev/store/storev1"
)

const (
	defaultWeight = 100
	maxWeight     = 6_553_500
)

// Instance is an instance of a service. Service, Node and ID identify it.
type Instance struct {
	Service    string
	Node       string // The default is the name of this host.
	ID         string // The default is HostPort().
	Address    string // A host name or IP address.
	Port       int    // The default port.
	NamedPorts map[string]int
	Weight     int // The share of traffic, relative to other instances. The default is 100.
	Version    string
	Zone       string
	Region     string
	Tags       []string
	Metadata   map[string]string
}

// HostPort returns the address and the default port, for a URL or net.Dial.
func (i Instance) HostPort() string { return net.JoinHostPort(i.Address, strconv.Itoa(i.Port)) }

func toInstance(from *pb.Instance) Instance {
	i := Instance{
		Service: from.Service, Node: from.Node, ID: from.Id, Address: from.Address, NamedPorts: map[string]int{},
		Weight: cmp.Or(int(from.Weight), defaultWeight), Version: from.Version, Zone: from.Zone, Region: from.Region,
		Tags: from.Tags, Metadata: from.Metadata,
	}
	for _, port := range from.Ports {
		i.Port = cmp.Or(i.Port, int(port.Number))
		if port.Name != "" {
			i.NamedPorts[port.Name] = int(port.Number)
		}
	}
	return i
}

func (i Instance) toProto() (*pb.Instance, error) {
	if i.Weight < 0 || i.Weight > maxWeight {
		return nil, errorf(ErrInvalidArgument, "Weight: %d (expected: 0 to %d)", i.Weight, maxWeight)
	}
	ports, err := i.ports()
	return &pb.Instance{
		Service: i.Service, Node: cmp.Or(i.Node, hostname()), Id: cmp.Or(i.ID, i.HostPort()), Address: i.Address,
		Ports: ports, Weight: int32(i.Weight), Version: i.Version, Zone: i.Zone, Region: i.Region,
		Tags: slices.Clone(i.Tags), Metadata: maps.Clone(i.Metadata),
	}, err
}

// ports lists the default port first. Only a single port may be unnamed, so among others it is called "default".
func (i Instance) ports() ([]*pb.Port, error) {
	if i.Port < 1 || i.Port > 65535 {
		return nil, errorf(ErrInvalidArgument, "Port: %d (expected: 1 to 65535)", i.Port)
	}
	var named []*pb.Port
	for name, number := range i.NamedPorts {
		if number < 1 || number > 65535 {
			return nil, errorf(ErrInvalidArgument, "port %.200q: %d (expected: 1 to 65535)", name, number)
		}
		named = append(named, &pb.Port{Name: name, Number: int32(number)})
	}
	slices.SortFunc(named, func(a, b *pb.Port) int { return cmp.Compare(a.Name, b.Name) })
	first := &pb.Port{Number: int32(i.Port)}
	if at := slices.IndexFunc(named, func(p *pb.Port) bool { return p.Number == first.Number }); at >= 0 {
		first.Name = named[at].Name
		named = slices.Delete(named, at, at+1)
	} else if len(named) > 0 {
		first.Name = "default"
	}
	return append([]*pb.Port{first}, named...), nil
}
