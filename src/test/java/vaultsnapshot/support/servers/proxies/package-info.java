/** Load balancers, gateways, proxies and relays between a client and a real server. */
package vaultsnapshot.support.servers.proxies;
