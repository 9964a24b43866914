package vaultsnapshot.core.vault.discovery;

import java.net.URI;

/**
 * A configured address that serves data requests, as the active node or by forwarding them.
 *
 * @param sealStatus the status of an unsealed node at that address, which identifies its cluster
 */
public record DataAddress(URI address, SealStatus sealStatus) {}
