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
            ChildJvm.serve((question) ->
            {
                if (question.equals("fail"))
                {
                    throw new IllegalStateException("Injected failure");
                }
                return question + ' ' + System.getProperty("flag");
            });
        }
    }
}
