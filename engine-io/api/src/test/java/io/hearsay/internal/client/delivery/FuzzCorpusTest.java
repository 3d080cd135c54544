package io.hearsay.internal.client.delivery;

import java.util.List;

import io.hearsay.internal.core.testing.FuzzCorpus;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class FuzzCorpusTest
{
    @TestFactory
    List<DynamicTest> shouldPassFuzzCorpus()
    {
        return FuzzCorpus.tests(FuzzCorpusTest.class);
    }
}
