package io.hearsay;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.regex.Pattern;

import com.google.common.collect.testing.MapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import junit.framework.TestCase;
import junit.framework.TestSuite;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs Guava's test suite for maps against {@link Table#asMap()}. */
class TableMapTest extends HearsayFixture
{
    /** The tests of the operations that a table rejects, because it cannot read and write atomically. */
    private static final Pattern READ_MODIFY_WRITE = Pattern.compile(
        "Map(Compute|Merge|PutIfAbsent|Replace|RemoveEntry)\\w*Tester|testSetValue|testEntrySetIteratorRemove|" +
        "testIterator(Remove|SetValue)\\w*.*MapEntrySetTester|" +
        "(entrySet|values).*(Collection(Remove|Retain)\\w*|SetRemove|CollectionIterator)Tester");

    @TestFactory
    DynamicNode shouldBehaveLikeAMap()
    {
        final Hearsay node = join("a", context -> context.option("hearsay.tableLength", "1m"));
        return convert(MapTestSuiteBuilder.using(new TestStringMapGenerator()
        {
            @Override
            protected Map<String, String> create(final Map.Entry<String, String>[] entries)
            {
                // Some tests compare several maps, so each map gets a new table.
                final Map<String, String> map = node.table("t" + blocked.incrementAndGet()).asMap();
                Arrays.stream(entries).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
                return map;
            }
        })
            .named("Table.asMap")
            .withFeatures(
                MapFeature.GENERAL_PURPOSE,
                MapFeature.ALLOWS_ANY_NULL_QUERIES,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                CollectionSize.ANY)
            .createTestSuite());
    }

    private static DynamicNode convert(final junit.framework.Test test)
    {
        return test instanceof TestSuite suite ?
            DynamicContainer.dynamicContainer(
                suite.getName(),
                Collections.list(suite.tests()).stream()
                    .filter(each -> !(each instanceof TestCase && READ_MODIFY_WRITE.matcher(each.toString()).find()))
                    .map(TableMapTest::convert)) :
            DynamicTest.dynamicTest(test.toString(), ((TestCase)test)::runBare);
    }
}
