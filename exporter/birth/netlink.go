package birth

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

func (a *Assembler) netlink(e *trace.Event) {
	i := a.images[e.Image]
	if i == nil || i.daemon || e.Result < 0 {
		return
	}
	switch e.Protocol {
	case unix.NETLINK_ROUTE:
		n := parseNetlink(e.Message)
		i.moreNetwork = i.network.add(&n, networkOfOne) || e.Unread || i.moreNetwork
	case unix.NETLINK_NETFILTER:
		i.rules += uint64(e.Rules)
		i.unreadRules = e.Unread || i.unreadRules
	}
	a.touch(i, e.At)
}

// These constants limit how many interfaces, addresses and routes are kept. Each kind is limited
// separately.
const (
	networkOfOne = 16 // for one process
	networkOfAll = 64
)

// add copies the missing entries from the other Network to n. The last argument is the maximum
// number of entries of each kind. add reports whether any entries were dropped.
func (n *Network) add(other *Network, most int) (more bool) {
	for _, l := range []struct {
		to  *[]string
		add []string
	}{{&n.Interfaces, other.Interfaces}, {&n.Addresses, other.Addresses}, {&n.Routes, other.Routes}} {
		for _, s := range l.add {
			switch {
			case slices.Contains(*l.to, s):
			case len(*l.to) < most:
				*l.to = append(*l.to, s)
			default:
				more = true
			}
		}
	}
	return more
}

// parseNetlink parses the rtnetlink messages of one send call. The last message may be truncated.
func parseNetlink(b []byte) (n Network) {
	for len(b) >= unix.NLMSG_HDRLEN {
		size := int(binary.NativeEndian.Uint32(b))
		if size < unix.NLMSG_HDRLEN {
			break
		}
		n.addMessage(binary.NativeEndian.Uint16(b[4:]), b[unix.NLMSG_HDRLEN:min(size, len(b))])
		b = b[min(aligned(size), len(b)):]
	}
	return n
}

// addMessage records the interface, address or route that an rtnetlink message configures.
func (n *Network) addMessage(kind uint16, body []byte) {
	switch kind {
	case unix.RTM_NEWLINK, unix.RTM_SETLINK:
		n.addInterface(body)
	case unix.RTM_NEWADDR:
		n.addAddress(body)
	case unix.RTM_NEWROUTE:
		n.addRoute(body)
	}
}

func (n *Network) addInterface(body []byte) {
	if name := attribute(body, unix.SizeofIfInfomsg, unix.IFLA_IFNAME); name != nil {
		n.Interfaces = append(n.Interfaces, printableName(unix.ByteSliceToString(name)))
	}
}

func (n *Network) addAddress(body []byte) {
	// On a point-to-point interface, IFA_ADDRESS is the peer's address.
	ip := attribute(body, unix.SizeofIfAddrmsg, unix.IFA_LOCAL)
	if ip == nil {
		ip = attribute(body, unix.SizeofIfAddrmsg, unix.IFA_ADDRESS)
	}

	if address, ok := formatCIDR(ip, body); ok {
		n.Addresses = append(n.Addresses, address)
	}
}

func (n *Network) addRoute(body []byte) {
	route, hasDestination := formatCIDR(attribute(body, unix.SizeofRtMsg, unix.RTA_DST), body)
	if !hasDestination {
		route = "default"
	}
	if gateway, ok := netip.AddrFromSlice(attribute(body, unix.SizeofRtMsg, unix.RTA_GATEWAY)); ok {
		route += " via " + gateway.String()
	}

	n.Routes = append(n.Routes, route)
}

// formatCIDR joins an IP address with the prefix length in the body of its message.
func formatCIDR(ip, body []byte) (cidr string, ok bool) {
	const prefixLengthOffset = 1 // of ifaddrmsg.ifa_prefixlen, and of rtmsg.rtm_dst_len

	address, ok := netip.AddrFromSlice(ip)
	if !ok || len(body) <= prefixLengthOffset {
		return "", false
	}

	return address.String() + "/" + strconv.Itoa(int(body[prefixLengthOffset])), true
}

// attribute returns the value of a netlink attribute. The attributes follow a family-specific
// header, whose length in bytes is the argument info.
func attribute(body []byte, info int, kind uint16) []byte {
	if len(body) < info {
		return nil
	}
	for body = body[info:]; len(body) >= unix.SizeofRtAttr; {
		size := int(binary.NativeEndian.Uint16(body))
		if size < unix.SizeofRtAttr || size > len(body) {
			break
		}
		if binary.NativeEndian.Uint16(body[2:])&0x3fff == kind {
			return body[unix.SizeofRtAttr:size]
		}
		body = body[min(aligned(size), len(body)):]
	}
	return nil
}

// aligned rounds size up to netlink's 4-byte alignment.
func aligned(size int) int { return (size + 3) &^ 3 }

// printableName replaces control and invalid characters in a name, so that a certificate can show it.
func printableName(name string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == '\uFFFD' {
			return '?'
		}
		return r
	}, name)
}
