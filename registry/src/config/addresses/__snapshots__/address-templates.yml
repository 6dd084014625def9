templates of addresses {{ GetPrivateAddress }} is refused with what was expected:
  - expected one of GetPrivateIP, GetPrivateIPs, GetPublicIP, GetPublicIPs, GetInterfaceIP, GetInterfaceIPs, GetAllInterfaces, GetDefaultInterfaces, GetPrivateInterfaces, GetPublicInterfaces, include, exclude, sort, unique, limit, offset, attr, join, math, received "GetPrivateAddress"
templates of addresses {{ GetAllInterfaces }} is refused with what was expected:
  - the template returns interfaces, not an address; append | attr "address"
templates of addresses {{ GetInterfaceIP }} is refused with what was expected:
  - GetInterfaceIP takes text, received nothing
templates of addresses {{ GetPrivateIP | attr "address" }} is refused with what was expected:
  - attr takes text, addresses, received text, text
templates of addresses {{ GetAllInterfaces | include "colour" "red" | attr "address" }} is refused with what was expected:
  - expected one of address, flags, name, network, rfc, size, type, received "colour"
templates of addresses {{ GetAllInterfaces | include "type" "ipv5" | attr "address" }} is refused with what was expected:
  - expected one of ip, ipv4, ipv6, received "ipv5"
templates of addresses {{ GetAllInterfaces | include "name" "(" | attr "address" }} is refused with what was expected:
  - "error parsing regexp: missing closing ): `(`"
templates of addresses {{ GetAllInterfaces | include "network" "10.0.0.0/99" | attr "address" }} is refused with what was expected:
  - expected a network such as "10.0.0.0/8", received "10.0.0.0/99"
templates of addresses {{ GetAllInterfaces | sort "colour" | attr "address" }} is refused with what was expected:
  - expected one of address, default, name, private, size, type, received "colour"
templates of addresses {{ GetAllInterfaces | attr "colour" }} is refused with what was expected:
  - expected one of address, host, string, name, network, first_usable, last_usable, broadcast, mask_bits, size, type, flags, received "colour"
templates of addresses {{ with GetPrivateIP }} is refused with what was expected:
  - expected one of GetPrivateIP, GetPrivateIPs, GetPublicIP, GetPublicIPs, GetInterfaceIP, GetInterfaceIPs, GetAllInterfaces, GetDefaultInterfaces, GetPrivateInterfaces, GetPublicInterfaces, include, exclude, sort, unique, limit, offset, attr, join, math, received "with"
templates of addresses {{ (GetPrivateIP }} is refused with what was expected:
  - expected ")"
templates of addresses {{ GetPrivateIP ) }} is refused with what was expected:
  - expected "|" or the end, received ")"
templates of addresses {{ }} is refused with what was expected:
  - expected one of GetPrivateIP, GetPrivateIPs, GetPublicIP, GetPublicIPs, GetInterfaceIP, GetInterfaceIPs, GetAllInterfaces, GetDefaultInterfaces, GetPrivateInterfaces, GetPublicInterfaces, include, exclude, sort, unique, limit, offset, attr, join, math, received "the end"
