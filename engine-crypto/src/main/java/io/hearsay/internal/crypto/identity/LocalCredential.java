package io.hearsay.internal.crypto.identity;

/** This node's private keys, and the credential that certifies them. */
record LocalCredential(SigningKey signingKey, DhKeyPair handshakeKey, Credential credential)
{
    long nodeId()
    {
        return credential.nodeId();
    }
}
