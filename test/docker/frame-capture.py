"""Writes what hosts send to standard output. Runs in the network namespace of their switch.

Usage:
  frame-capture.py ports INTERFACE PORT...   the TCP and UDP packets of these ports on one cable, as they are
  frame-capture.py ranges RANGE...           a line for each IPv4 packet from or to these ranges that enters the switch. This includes
                                             cables that are plugged in later, as after a power cut
"""
import ipaddress
import socket
import struct
import sys

ETH_P_ALL, SO_RCVBUFFORCE = 3, 33
PROTOCOLS = {1: "ICMP", 6: "TCP", 17: "UDP"}
frames = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
# On a busy machine, the default buffer would overflow and lose packets.
frames.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 32 << 20)


def packets():
    """Yields the interface, direction, IP header and payload of each IPv4 packet."""
    print("ready", file=sys.stderr, flush=True)
    while True:
        frame, (interface, _, direction, *_) = frames.recvfrom(65535)
        if frame[12:14] == b"\x08\x00":
            end = 14 + (frame[14] & 15) * 4
            yield interface, direction, frame[14:end], frame[end:]


def ports_of(header, payload):
    """The source and destination ports. Only the first fragment of a packet has them."""
    is_first = struct.unpack("!H", header[6:8])[0] & 0x1FFF == 0
    return struct.unpack("!HH", payload[:4]) if header[9] in (6, 17) and is_first else ()


def capture_ports(interface, *ports):
    frames.bind((interface, 0))
    wanted = set(map(int, ports))
    for _, _, header, payload in packets():
        if wanted.intersection(ports_of(header, payload)):
            sys.stdout.buffer.write(payload + b"\n")
            sys.stdout.buffer.flush()


def capture_ranges(*ranges):
    networks = [ipaddress.ip_network(each) for each in ranges]
    for interface, direction, header, payload in packets():
        # The bridge and the outgoing cable would repeat the packet.
        if interface == "br0" or direction == socket.PACKET_OUTGOING:
            continue
        ends = [ipaddress.ip_address(header[at : at + 4]) for at in (12, 16)]
        if any(end in network for end in ends for network in networks):
            ends = [f"{end}:{port}" for end, port in zip(ends, ports_of(header, payload))] or ends
            print(interface, PROTOCOLS.get(header[9], header[9]), ends[0], ">", ends[1], flush=True)


{"ports": capture_ports, "ranges": capture_ranges}[sys.argv[1]](*sys.argv[2:])
