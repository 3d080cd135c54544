package io.hearsay.perf.rig;

import java.io.IOException;

/**
 * A child process that echoes each request and fails on the request "fail". It exits immediately if it has arguments.
 */
final class EchoChild
{
    private EchoChild()
    {
    }

    public static void main(final String[] args) throws IOException
    {
        if (args.length == 0)
        {
            ChildJvm.serve((request) ->
            {
                if (request.equals("fail"))
                {
                    throw new IllegalStateException("Injected failure");
                }
                return request + ' ' + System.getProperty("flag");
            });
        }
    }
}
